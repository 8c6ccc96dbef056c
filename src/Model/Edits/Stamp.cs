using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Hhs.Model.Types.Authority;

namespace Hhs.Model;

/// <summary>The time and author name that are encoded in an operation's nonce. A stamp is not verified, and does not affect how writes merge.</summary>
/// <remarks>
/// The nonce consists of an optional <see cref="Prefix"/>, 8 characters of time (6 big-endian bytes in Base64), 8 characters of mark, <c>~</c> and the name.
/// A nonce in any other format has no stamp. Source: docs/protocol/stamps.md.
/// </remarks>
/// <param name="Time">The Unix time in milliseconds, or 0 if the time is not recorded.</param>
/// <param name="Mark">Six random bytes in Base64, which make equal operations distinct. Null until they are generated.</param>
/// <param name="Name">The author's name as returned by <see cref="NormalizeName"/>, or null for no name.</param>
internal readonly record struct Stamp(long Time, string? Mark, string? Name)
{
    /// <summary>
    /// An optional text at the start of the nonce, by which the writer can find the entry again. It must not contain <c>~</c>.
    /// The author name is shortened if the nonce would otherwise be too long.
    /// </summary>
    public string? Prefix { get; init; }

    /// <summary>True if a revert or restore wrote the operation.</summary>
    public bool IsUndo => Mark?.StartsWith(UndoMark, StringComparison.Ordinal) == true;

    /// <summary>
    /// The start of the mark, which a device repeats while it keeps an object loaded. So it tells writers without a name apart.
    /// Null if the mark cannot show that: without a time, or in an import, which has a prefix.
    /// </summary>
    public string? Run => Time != 0 && Prefix is null ? Mark?[..RunUnits] : null;

    /// <summary>
    /// The fixed stamp (nonce contents) for an insert that restores deleted data.
    /// If two users restore the same data on the same version, their entries are then identical, and the data is inserted only once.
    /// </summary>
    public static Stamp Shared => new(0, UndoMark + "once", null);

    /// <summary>Parses the stamp in an untrusted nonce. Returns null if the nonce is not a stamp.</summary>
    public static Stamp? Read(string? nonce)
    {
        if (nonce is not { Length: <= GuardedObject.NonceUnitsMax }) return null;
        int end = nonce.IndexOf(Separator, StringComparison.Ordinal), start = end - HeadUnits;
        if (start < 0 || nonce.AsSpan(start..end).ContainsAnyExcept(Digits)) return null;
        Span<byte> time = stackalloc byte[sizeof(long)];
        time.Clear();
        Convert.TryFromBase64Chars(nonce.AsSpan(start, PartUnits), time[^PartBytes..], out _);
        return new(BinaryPrimitives.ReadInt64BigEndian(time), nonce[(end - PartUnits)..end], NormalizeName(nonce[(end + 1)..]))
        {
            Prefix = start > 0 ? nonce[..start] : null,
        };
    }

    /// <summary>
    /// Returns the time and author name from a payload's nonce, or null if it has none.
    /// If the payload has no nonce but wraps an operation on a nested object, that operation's nonce is used.
    /// </summary>
    public static Stamp? In(Literal.Map payload)
    {
        // A set in the format of the TypeScript implementation has no nonces.
        // But its operation can wrap an operation on a nested object that has one, so look inside.
        while (!payload.Has(GuardedObject.Nonce) && payload["updatePayload"] is Literal.Map inner) payload = inner;
        return Read(payload.Text(GuardedObject.Nonce));
    }

    /// <summary>Returns true if the text is a valid <see cref="Mark"/>.</summary>
    public static bool IsMark(string? text) => text is { Length: PartUnits } && !text.AsSpan().ContainsAnyExcept(Digits);

    /// <summary>Returns the part of a mark that follows the <see cref="Run"/>. A writer can choose only this part, and so stay in the run.</summary>
    public static string TailOf(string mark) => mark[RunUnits..];

    /// <summary>Returns true if the text is a valid result of <see cref="TailOf"/>.</summary>
    public static bool IsTail(string? text) => text is { Length: PartUnits - RunUnits } && !text.AsSpan().ContainsAnyExcept(Digits);

    /// <summary>Generates a random <see cref="Mark"/>.</summary>
    public static string NewMark(IRandomSource random)
    {
        Span<byte> mark = stackalloc byte[PartBytes];
        random.Fill(mark);
        return Convert.ToBase64String(mark);
    }

    /// <summary>Generates a random <see cref="Mark"/> with a fixed prefix, which shows that a revert or restore wrote the operation.</summary>
    public static string NewUndoMark(IRandomSource random) => UndoMark + NewMark(random)[UndoMark.Length..];

    /// <summary>
    /// Normalizes an author name to one line without invisible characters, and shortens it at a character boundary. Returns null if the result is empty.
    /// </summary>
    public static string? NormalizeName(string? name)
    {
        if (name is null) return null;
        bool isPlain = name.Length <= NameUnitsMax && !name.AsSpan().ContainsAnyExceptInRange(' ', '~');
        string clean = (isPlain ? name : Truncate(RemoveInvisible(name).Trim(), NameUnitsMax)).Trim();
        return clean.Length > 0 ? clean : null;
    }

    /// <summary>Encodes the stamp as a nonce. <see cref="Mark"/> must be set. A time that does not fit into 6 bytes is written as 0.</summary>
    public string ToNonce()
    {
        Span<byte> time = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(time, Time is > 0 and <= TimeMax ? Time : 0);
        Span<char> digits = stackalloc char[PartUnits];
        Convert.TryToBase64Chars(time[^PartBytes..], digits, out _);
        return $"{Prefix}{digits}{Mark}{Separator}{(Prefix is null ? Name : Truncate(Name ?? "", NameUnitsMax - Prefix.Length))}";
    }

    // Removes invisible characters, except the two zero-width joiners that Persian words and emoji need. A lone surrogate becomes U+FFFD.
    private static string RemoveInvisible(string name)
    {
        var visible = new StringBuilder();
        foreach (var rune in name.EnumerateRunes())
        {
            if (Rune.IsWhiteSpace(rune)) visible.Append(' ');
            else if (rune.Value is '\u200c' or '\u200d' || !IsInvisible(rune)) visible.Append(rune.ToString());
        }
        return visible.ToString();
    }

    private static bool IsInvisible(Rune rune) => Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format;

    private static string Truncate(string name, int unitsMax)
    {
        if (name.Length <= unitsMax) return name;
        int end = 0;
        while (end + StringInfo.GetNextTextElementLength(name, end) is var next && next <= unitsMax) end = next;
        return name[..end];
    }

    /// <summary>The maximum length of a name, in UTF-16 code units.</summary>
    public const int NameUnitsMax = GuardedObject.NonceUnitsMax - HeadUnits - 1;

    private const string UndoMark = "undo";
    private const char Separator = '~';   // Nonces of earlier releases never contain '~', because they are Base64, or hexadecimal with dots.
    // The size of a nonce's time, and also of its random part: 6 bytes, which are 8 Base64 characters.
    private const int PartBytes = 6, PartUnits = 8;
    private const int HeadUnits = 2 * PartUnits, RunUnits = 3;
    private const long TimeMax = (1L << (8 * PartBytes)) - 1;

    private static readonly SearchValues<char> Digits = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/");
}
