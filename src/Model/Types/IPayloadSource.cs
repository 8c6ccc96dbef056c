namespace Hhs.Model.Types;

/// <summary>Source of an object's payloads: a journal behind a bounded cache, or memory.</summary>
public interface IPayloadSource
{
    /// <summary>The payload of an admitted entry.</summary>
    Literal.Map PayloadOf(ContentHash entry);

    /// <summary>The same as the JSON text that is stored, for who looks at a part of it.</summary>
    ReadOnlyMemory<byte> TextOf(ContentHash entry) => JsonText.Write(PayloadOf(entry));
}
