namespace Hhs.Model.Types;

/// <summary>Supplies the payloads of an object's entries, either from memory or from a store with a bounded cache.</summary>
public interface IPayloadSource
{
    /// <summary>Returns the payload of an entry that is in the log.</summary>
    Literal.Map PayloadOf(ContentHash entry);

    /// <summary>Returns an entry's payload as the stored JSON, for callers that need only a part and want to avoid parsing.</summary>
    ReadOnlyMemory<byte> TextOf(ContentHash entry) => JsonText.Write(PayloadOf(entry));
}

/// <summary>A payload source with a cache that a scan of the log should leave alone.</summary>
internal interface IScannablePayloadSource : IPayloadSource
{
    /// <summary>Returns the result of <see cref="IPayloadSource.TextOf"/> without caching it. The number is the entry's index in the log.</summary>
    ReadOnlyMemory<byte> ScanTextOf(ContentHash entry, int number);
}
