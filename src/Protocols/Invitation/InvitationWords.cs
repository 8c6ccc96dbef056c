namespace Hhs.Protocols;

/// <summary>The word form of an invitation, which can be read aloud and typed. Two words encode three bytes.</summary>
/// <remarks>
/// A word has two syllables, and a syllable has one of 16 consonants and one of 4 vowels. So each of the 4096 words encodes 12 bits.
/// The first syllable holds the upper six bits, and the consonant holds the upper four bits of a syllable. No word list is needed.
/// Letters that are easily confused in speech or writing (c, p, q, x, z and e) are not used. Case does not matter.
/// The first words encode the version and the start of the object's id. They suffice to compare two invitations, but not to join.
/// </remarks>
internal static class InvitationWords
{
    /// <summary>
    /// The number of leading words that are shown so that people can check that they have the same invitation.
    /// These words contain 40 bits of the object's id.
    /// </summary>
    public const int HintWords = 4;

    /// <summary>Encodes the bytes of an invitation as words. The number of bytes must be a multiple of three.</summary>
    public static IReadOnlyList<string> Write(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length % 3 != 0) throw new ArgumentException("the number of bytes must be a multiple of three", nameof(bytes));
        var words = new List<string>();
        for (int i = 0; i < bytes.Length; i += 3)
        {
            words.Add(Word((bytes[i] << 4) | (bytes[i + 1] >> 4)));
            words.Add(Word(((bytes[i + 1] & 0xF) << 8) | bytes[i + 2]));
        }
        return words;
    }

    /// <summary>Returns true if the text starts with an invitation word, as opposed to a URI or an object id.</summary>
    public static bool LooksLike(string text) => Split(text) is { Length: > 0 } words && TryParseWord(words[0], out _);

    /// <summary>Returns true if the text is one of the 4096 words.</summary>
    internal static bool IsWord(string word) => TryParseWord(word, out _);

    /// <summary>Returns the index of the word in which one other letter makes the decoded bytes valid, or null. It restores the bytes.</summary>
    internal static int? FindWrongLetter(byte[] bytes, Func<byte[], bool> isValid)
    {
        for (int word = 0; word < bytes.Length / 3 * 2; word++)
        {
            foreach (int change in LetterChanges)
            {
                FlipBits(bytes, word, change);
                bool isCorrected = isValid(bytes);
                FlipBits(bytes, word, change);
                if (isCorrected) return word;
            }
        }
        return null;
    }

    /// <summary>Decodes invitation words into bytes. Returns false and the reason, such as the position of a mistyped word, if the text is invalid.</summary>
    public static bool TryRead(string text, out byte[] bytes, out Reject why) => TryRead(text, InvitationCodec.BytesMin / 3 * 2, out bytes, out why);

    /// <summary>
    /// Decodes words into bytes, and requires at least <paramref name="wordsMin"/> words.
    /// This serves data other than invitations that uses the same word encoding.
    /// </summary>
    internal static bool TryRead(string text, int wordsMin, out byte[] bytes, out Reject why)
    {
        bytes = [];
        why = default;
        if (text.Length > TextCharsMax) return Reject.Refuse(RejectCode.OverLimit, $"an invitation has at most {WordsMax} words", out why);
        string[] words = Split(text);
        if (words.Length > WordsMax) return Reject.Refuse(RejectCode.OverLimit, $"an invitation has at most {WordsMax} words", out why);
        int[] numbers = new int[words.Length];
        for (int i = 0; i < words.Length; i++)
        {
            if (TryParseWord(words[i], out numbers[i])) continue;
            string excerpt = words[i][..Math.Min(words[i].Length, 12)];
            return Reject.Refuse(RejectCode.Malformed, $"word {i + 1} is mistyped: '{excerpt}' is not an invitation word", out why);
        }
        if (words.Length < wordsMin)
        {
            string detail = $"{words.Length} words are only the beginning of an invitation: enough to compare it with another, not to join. "
                + "All of the words are needed, or the link";
            return Reject.Refuse(RejectCode.Malformed, detail, out why);
        }
        if (words.Length % 2 != 0) return Reject.Refuse(RejectCode.Malformed, "the invitation is incomplete: a word is missing, or one too many", out why);
        bytes = new byte[words.Length / 2 * 3];
        for (int i = 0, at = 0; i < numbers.Length; i += 2)
        {
            bytes[at++] = (byte)(numbers[i] >> 4);
            bytes[at++] = (byte)(((numbers[i] & 0xF) << 4) | (numbers[i + 1] >> 8));
            bytes[at++] = (byte)numbers[i + 1];
        }
        return true;
    }

    private static void FlipBits(byte[] bytes, int word, int bits)
    {
        var (at, aligned) = (word * 3 / 2, word % 2 == 0 ? bits << 4 : bits);
        bytes[at] ^= (byte)(aligned >> 8);
        bytes[at + 1] ^= (byte)aligned;
    }

    private static string[] Split(string text) => text.Split(Separators, StringSplitOptions.RemoveEmptyEntries);

    private static string Word(int number) => Syllable(number >> 6) + Syllable(number & 0x3F);

    private static string Syllable(int number) => $"{Consonants[number >> 2]}{Vowels[number & 3]}";

    private static bool TryParseWord(string word, out int number)
    {
        number = 0;
        if (word.Length != 4) return false;
        for (int i = 0; i < 4; i += 2)
        {
            int consonant = Consonants.IndexOf(char.ToLowerInvariant(word[i]), StringComparison.Ordinal);
            int vowel = Vowels.IndexOf(char.ToLowerInvariant(word[i + 1]), StringComparison.Ordinal);
            if (consonant < 0 || vowel < 0) return false;
            number = (number << 6) | (consonant << 2) | vowel;
        }
        return true;
    }

    private const string Consonants = "bdfghjklmnrstvwy";
    private const string Vowels = "aiou";
    private static readonly char[] Separators = ['-', .. InvitationUri.IgnoredChars];

    // The bits of a word that differ if one letter does: a vowel or a consonant, in either syllable.
    private static readonly int[] LetterChanges =
        [.. Enumerable.Range(1, 3).Concat(Enumerable.Range(1, 15).Select(consonant => consonant << 2)).SelectMany(bits => new[] { bits, bits << 6 })];

    private const int WordsMax = InvitationCodec.BytesMax / 3 * 2;
    private const int TextCharsMax = WordsMax * 8;
}
