namespace Hhs.Model.Types.Sealed;

/// <summary>Index keys of a private object's entries: of what is plain alone.</summary>
internal static class SealedTags
{
    /// <summary>Key id of the author.</summary>
    public const string Author = "by";

    /// <summary>A device that a card brings in.</summary>
    public const string Device = "device";

    /// <summary>A device that came in by a link.</summary>
    public const string Guest = "guest";

    /// <summary>A person with a card.</summary>
    public const string Person = "person";

    /// <summary>A person who has brought a device, by a card of its own.</summary>
    public const string Brought = "brought";

    /// <summary>A device that is not a person's any more, see <see cref="StruckBy"/>.</summary>
    public const string Struck = "struck";

    /// <summary>An entry whose changes never were.</summary>
    public const string Undone = "undone";

    /// <summary>A link that is opened.</summary>
    public const string Link = "link";

    /// <summary>A link that is closed.</summary>
    public const string Closed = "closed";

    /// <summary>A link by which somebody came in.</summary>
    public const string Joined = "joined";

    /// <summary>An epoch of which keys are handed out.</summary>
    public const string Epoch = "epoch";

    /// <summary>An epoch whose key somebody lacks.</summary>
    public const string Needed = "needed";

    /// <summary>On every entry by which it can change who reads, or has which key.</summary>
    public static readonly Tag Plain = new("plain", "t");

    /// <summary>Value for a device and the person who has struck it: others can say what they like.</summary>
    public static string StruckBy(string device, string person) => $"{device} {person}";

    /// <summary>A person to whom a right is given, or from whom it is taken.</summary>
    public static string RightOf(Right right) => Change.NameOf(right);

    /// <summary>A person from whom a right is taken.</summary>
    public static string TakenOf(Right right) => $"{Change.NameOf(right)}-taken";
}
