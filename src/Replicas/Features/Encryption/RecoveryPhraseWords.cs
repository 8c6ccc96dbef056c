using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Encodes a recovery phrase: 32 secret bytes and a checksum as 24 words, from the same word list as invitations.</summary>
internal static class RecoveryPhraseWords
{
    /// <summary>The number of words in a phrase.</summary>
    public const int Count = 24;

    /// <summary>The maximum length of a text that is parsed as a phrase.</summary>
    public const int TextCharsMax = 4096;

    /// <summary>Returns the words that encode a secret.</summary>
    public static IReadOnlyList<string> Write(SecretKey person)
    {
        var seed = new byte[SecretKey.SeedBytes];
        person.CopySeedTo(seed);
        return InvitationWords.Write([.. seed, .. HashOf(seed).ToBytes()[..ChecksumBytes]]);
    }

    /// <summary>Generates a new phrase, with spaces between the words.</summary>
    public static string New() => string.Join(' ', Write(SecretKey.Generate(SystemRandom.Instance)));

    /// <summary>Returns the phrase of the device's user, and creates the user first if necessary. Returns null if the phrase is not on the device.</summary>
    public static string? OfDevice(DeviceUser own)
    {
        own.GetOrCreate();
        return own.Secret is { } secret ? string.Join(' ', Write(secret)) : null;
    }

    /// <summary>Parses a phrase as users write it down: with or without numbers, in rows or columns. Returns false and the reason if it is invalid.</summary>
    public static bool TryRead(string text, [NotNullWhen(true)] out SecretKey? person, out Reject why)
    {
        person = null;
        if (text.Length > TextCharsMax) return Reject.Refuse(RejectCode.OverLimit, $"this text is too long: a recovery phrase has {Count} words", out why);
        string[] words = Split(text);
        if (Array.FindIndex(words, word => !InvitationWords.IsWord(word)) is >= 0 and var wrong)
        {
            string word = words[wrong][..Math.Min(words[wrong].Length, ShownCharsMax)];
            return Reject.Refuse(RejectCode.Malformed, $"word {wrong + 1} is mistyped: '{word}' is not a recovery phrase word", out why);
        }
        if (words.Length != Count)
        {
            string counted = words.Length == 1 ? "this is 1 word" : $"these are {words.Length} words";
            return Reject.Refuse(RejectCode.Malformed, $"{counted}, and a recovery phrase has {Count}", out why);
        }
        why = default;
        person = Columns.Select(columns => SecretOf(ReadByColumns(words, columns))).FirstOrDefault(secret => secret is not null);
        if (person is not null) return true;
        string detail = FindMistyped(words) is { } typo
            ? $"word {typo + 1} is mistyped: '{words[typo]}' has a wrong letter, so the checksum does not match"
            : "a word is mistyped, or out of order: the checksum does not match";
        return Reject.Refuse(RejectCode.HashMismatch, detail, out why);
    }

    /// <summary>Returns the words of a text, without numbers and punctuation. If the words are numbered from 1, they are sorted by their numbers.</summary>
    public static string[] Split(string text)
    {
        var (numbers, words) = (new List<int>(), new List<string>());
        string plain = string.Concat(text.Select(unit => char.IsLetterOrDigit(unit) ? unit : ' '));
        foreach (string token in plain.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            string digits = string.Concat(token.TakeWhile(char.IsAsciiDigit));
            if (digits.Length > 0) numbers.Add(int.TryParse(digits, out int number) ? number : 0);
            if (digits.Length < token.Length) words.Add(token[digits.Length..]);
        }
        if (words is [JsonField, ..]) words.RemoveAt(0);
        bool isNumbered = numbers.Order().SequenceEqual(Enumerable.Range(1, words.Count));
        return isNumbered ? [.. words.Zip(numbers).OrderBy(pair => pair.Second).Select(pair => pair.First)] : [.. words];
    }

    // Most wrong letters give another valid word. The checksum has 32 bits, so one in a million of these searches names an innocent word.
    private static int? FindMistyped(string[] words)
    {
        foreach (int columns in Columns)
        {
            int? wrong = InvitationWords.FindWrongLetter(BytesOf(ReadByColumns(words, columns)), HasChecksum);
            if (wrong is { } place) return ReadByColumns(Enumerable.Range(0, Count), columns).ElementAt(place);
        }
        return null;
    }

    // Reorders words that were written down in columns but typed row by row.
    // The caller tries several column counts, and keeps the one that gives a valid checksum.
    private static IEnumerable<T> ReadByColumns<T>(IEnumerable<T> words, int columns) =>
        words.Index().OrderBy(word => word.Index % columns).Select(word => word.Item);

    private static SecretKey? SecretOf(IEnumerable<string> words)
    {
        byte[] bytes = BytesOf(words);
        return HasChecksum(bytes) ? SecretKey.FromSeed(bytes.AsSpan(0, SecretKey.SeedBytes)) : null;
    }

    private static byte[] BytesOf(IEnumerable<string> words) => InvitationWords.TryRead(string.Join(' ', words), wordsMin: 0, out byte[] bytes, out var why)
        ? bytes
        : throw new UnreachableException(why.Detail);

    // The search for a typo calls this thousands of times, so it allocates nothing.
    private static bool HasChecksum(byte[] bytes)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        HashOf(bytes.AsSpan(0, SecretKey.SeedBytes)).CopyTo(digest);
        return bytes.AsSpan(SecretKey.SeedBytes).SequenceEqual(digest[..ChecksumBytes]);
    }

    private static ContentHash HashOf(ReadOnlySpan<byte> seed)
    {
        var prefix = "hhs person:"u8;
        Span<byte> text = stackalloc byte[prefix.Length + SecretKey.SeedBytes];
        prefix.CopyTo(text);
        seed.CopyTo(text[prefix.Length..]);
        return ContentHash.Of(text);
    }

    private static readonly int[] Columns = [1, 2, 3, 4, 6];

    private const string JsonField = "words";   // The property name in the output of 'hhs id --words --json', which users may paste.
    private const int ChecksumBytes = 4, ShownCharsMax = 12;
}
