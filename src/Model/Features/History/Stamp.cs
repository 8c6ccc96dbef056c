using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types;

/// <summary>Time and writer's name in the nonce of an operation. It has no say in how writes merge, and proves nothing.</summary>
/// <remarks>
/// Shape: a <see cref="Prefix"/>, 8 units of time (6 bytes in Base64, highest first), 8 of mark, <c>~</c>, the name. Any other nonce is no stamp.
/// Source: docs/protocol/stamps.md.
/// </remarks>
/// <param name="Time">Milliseconds since 1970; 0 where it is not told.</param>
/// <param name="Mark">6 random bytes in Base64, which tell equal operations apart; null while they are yet to be drawn.</param>
/// <param name="Name">As <see cref="Clean"/> answers it; null for none.</param>
internal readonly record struct Stamp(long Time, string? Mark, string? Name)
{
    /// <summary>A text by which the writer finds the entry again, without <c>~</c>; mostly null. The name is cut to leave room for it.</summary>
    public string? Prefix { get; init; }

    /// <summary>Whether a revert or restore has written it.</summary>
    public bool IsOfUndo => Mark?.StartsWith(UndoMark, StringComparison.Ordinal) == true;

    /// <summary>Stamp of an insert that brings something back. It is the same for all writers, so two who write it on one version make one entry.</summary>
    public static Stamp Shared => new(0, UndoMark + "once", null);

    /// <summary>The stamp of a nonce, which may be a stranger's; null if it has none.</summary>
    public static Stamp? Read(string? nonce)
    {
        if (nonce is not { Length: <= GuardedObject.NonceUnitsMax }) return null;
        int end = nonce.IndexOf(Separator, StringComparison.Ordinal), start = end - HeadUnits;
        if (start < 0 || nonce.AsSpan(start..end).ContainsAnyExcept(Digits)) return null;
        Span<byte> time = stackalloc byte[sizeof(long)];
        time.Clear();
        Convert.TryFromBase64Chars(nonce.AsSpan(start, PartUnits), time[^PartBytes..], out _);
        return new(BinaryPrimitives.ReadInt64BigEndian(time), nonce[(end - PartUnits)..end], Clean(nonce[(end + 1)..]))
        {
            Prefix = start > 0 ? nonce[..start] : null,
        };
    }

    /// <summary>The stamp of an entry's payload: that of the outermost operation with a nonce.</summary>
    public static Stamp? In(Literal.Map payload)
    {
        // The original's sets have no room for a nonce, but an object of ours in them has.
        while (!payload.Has(GuardedObject.Nonce) && payload["updatePayload"] is Literal.Map inner) payload = inner;
        return Read(payload.Text(GuardedObject.Nonce));
    }

    /// <summary>Whether a text can be a <see cref="Mark"/>.</summary>
    public static bool IsMark(string? text) => text is { Length: PartUnits } && !text.AsSpan().ContainsAnyExcept(Digits);

    /// <summary>Draws a <see cref="Mark"/>.</summary>
    public static string NewMark(IRandomSource random)
    {
        Span<byte> mark = stackalloc byte[PartBytes];
        random.Fill(mark);
        return Convert.ToBase64String(mark);
    }

    /// <summary>Draws the <see cref="Mark"/> of a revert or restore.</summary>
    public static string NewUndoMark(IRandomSource random) => UndoMark + NewMark(random)[UndoMark.Length..];

    /// <summary>A name as it is written and shown: on one line, without invisible characters, cut between characters. Null if nothing is left.</summary>
    public static string? Clean(string? name)
    {
        if (name is null) return null;
        bool isPlain = name.Length <= NameUnitsMax && !name.AsSpan().ContainsAnyExceptInRange(' ', '~');
        string clean = (isPlain ? name : Cut(Visible(name).Trim(), NameUnitsMax)).Trim();
        return clean.Length > 0 ? clean : null;
    }

    /// <summary>The nonce; it needs a <see cref="Mark"/>. A time that 6 bytes cannot hold is not told.</summary>
    public string ToNonce()
    {
        Span<byte> time = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(time, Time is > 0 and <= TimeMax ? Time : 0);
        Span<char> digits = stackalloc char[PartUnits];
        Convert.TryToBase64Chars(time[^PartBytes..], digits, out _);
        return $"{Prefix}{digits}{Mark}{Separator}{(Prefix is null ? Name : Cut(Name ?? "", NameUnitsMax - Prefix.Length))}";
    }

    // Half a character becomes U+FFFD. The two joiners are parts of Persian words and of emoji.
    private static string Visible(string name)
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

    private static string Cut(string name, int unitsMax)
    {
        if (name.Length <= unitsMax) return name;
        int end = 0;
        while (end + StringInfo.GetNextTextElementLength(name, end) is var next && next <= unitsMax) end = next;
        return name[..end];
    }

    /// <summary>Longest name, in UTF-16 units.</summary>
    public const int NameUnitsMax = GuardedObject.NonceUnitsMax - HeadUnits - 1;

    private const string UndoMark = "undo";
    private const char Separator = '~';   // no earlier nonce has it: they are Base64, or hexadecimal with points
    private const int PartBytes = 6, PartUnits = 8;   // of the time, and of the mark
    private const int HeadUnits = 2 * PartUnits;
    private const long TimeMax = (1L << (8 * PartBytes)) - 1;

    private static readonly SearchValues<char> Digits = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/");
}
