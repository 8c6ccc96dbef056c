using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Reads the device's key from the store of an earlier release, so that an app which asks for it need not wait for the migration.</summary>
internal static class OldStoreKey
{
    /// <summary>Returns the key, or null if it is not near the start of the file. It is written first, and never changes.</summary>
    public static PublicKey? Read(string path)
    {
        using var file = new StoreFile(path);
        if (file.Length < RecordFraming.FileHeaderBytes) return null;
        byte[] start = new byte[Math.Min(file.Length, SearchedBytes)];
        file.Read(0, start);
        if (RecordFraming.FromFile(start) is not { } format) return null;
        int offset = RecordFraming.FileHeaderBytes;
        while (format.TryReadNext(start, ref offset, out var body, out _))
        {
            if (StoredChange.Read(body) is StoredChange.Setting(StoreKeys.Identity, { } seed)) return SecretKey.FromSeed(seed.Span).PublicKey;
        }
        return null;
    }

    private const int SearchedBytes = 1 << 20;
}
