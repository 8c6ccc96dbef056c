namespace Hhs.Groups;

internal enum ReaderKind
{
    Device,

    /// <summary>A person's own key, which follows from her recovery phrase. It reads and decides, but writes nothing into chapters.</summary>
    Phrase,

    Link,
}

/// <summary>One stay of a device, phrase or link in the roster. A device that returns is a new reader with the same key.</summary>
internal sealed class Reader(NewReader admitted, int number)
{
    public KeyId Key => admitted.Key;

    public ReaderKind Kind => admitted.Kind;

    /// <summary>The person of a device or phrase, or the one who opened a link.</summary>
    public KeyId Person => admitted.Person;

    /// <summary>The X25519 key for the reader's boxes.</summary>
    public ReadOnlyMemory<byte> Point => admitted.Point;

    /// <summary>The number of the seal that admitted the reader.</summary>
    public int In => number;

    /// <summary>The position among all stays of the roster.</summary>
    public int Order { get; set; }

    /// <summary>The number of the seal that put the reader out, or the largest number while she is in.</summary>
    public int Out { get; set; } = int.MaxValue;

    public bool IsIn => Out == int.MaxValue;

    /// <summary>The key's previous stay, or null.</summary>
    public Reader? Earlier { get; init; }

    /// <summary>The link by which the reader joined, or null.</summary>
    public Reader? Link { get; init; }

    /// <summary>The terms of a link. Null for other readers.</summary>
    public LinkTerms? Terms { get; init; }

    public int UsesLeft { get; set; }

    /// <summary>The number of the seal that took a link's last use, or the largest number.</summary>
    public int UsedUpAt { get; set; } = int.MaxValue;

    /// <summary>The number of the first seal that expelled a person or device while this link for several people was open, or the largest number.</summary>
    public int ExposedAt { get; set; } = int.MaxValue;

    /// <summary>True if somebody who is out may have seen this link, for example in the members' chat. It must then admit nobody.</summary>
    public bool IsExposed => ExposedAt != int.MaxValue;

    /// <summary>True for a link that is neither closed nor about to be closed.</summary>
    public bool IsOpen => IsIn && !IsExposed;

    public bool IsInAt(int seal) => number <= seal && seal < Out;
}
