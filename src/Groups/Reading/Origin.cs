namespace Hhs.Groups;

/// <summary>The oldest state from which this device can read again: a base that it has loaded, or a state that it has saved itself.</summary>
/// <param name="Chapter">The chapter at whose beginning the state holds.</param>
/// <param name="File">The encrypted text, in <see cref="BaseFiles"/>.</param>
/// <param name="Digest">The digest of that text.</param>
/// <param name="Key">Its key.</param>
/// <param name="Seal">The seal of a loaded base, or all zeros for an own state.</param>
internal sealed record Origin(ContentHash Chapter, ContentHash File, ContentHash Digest, byte[] Key, ContentHash Seal)
{
    public static Origin? In(Diary diary)
    {
        if (diary.Find(Note.OriginFile) is not { } note) return null;
        var reader = new FieldReader(note);
        return new(reader.Hash(), reader.Hash(), reader.Hash(), reader.Bytes().ToArray(), reader.Hash());
    }

    /// <summary>Stores an own state under a random key.</summary>
    public static Origin Of(GroupState state, ContentHash chapter, BaseFiles files, IRandomSource random)
    {
        byte[] key = new byte[GroupCrypto.KeyBytes];
        random.Fill(key);
        var encrypted = BaseCipher.Encrypt(BaseCodec.Write(state), key);
        files.Add(encrypted);
        return new(chapter, encrypted.File, encrypted.Digest, key, default);
    }

    /// <summary>Returns true if the state rests on a loaded base that a member contests.</summary>
    public bool IsContestedIn(Roster line) =>
        line.Find(Seal) is { } loaded && line.Contests.Any(contest => ((SealDetail.Contested)contest.Detail!).BaseNumber == loaded.Number);

    public void Save(Diary diary) =>
        diary.Put(Note.OriginFile, default, new FieldWriter().Hash(Chapter).Hash(File).Hash(Digest).Bytes(Key).Hash(Seal).ToArray());

    /// <summary>Returns null if the file is incomplete, or is no state under this key.</summary>
    public GroupState? TryLoad(BaseFiles files) => BaseCipher.TryDecrypt(Digest, files.ReadAll(File), Key) is { } text ? BaseCodec.TryRead(text) : null;
}
