namespace Hhs.Peer;

/// <summary>Checks the value that an app assigns to <see cref="HhsPeer.StoreKey"/>, or one of its old keys.</summary>
internal static class StoreKeyArgument
{
    /// <summary>Returns a copy, because the store opens later, when the app may have cleared its array.</summary>
    public static byte[] CheckedCopy(byte[] key, string subject = "HhsPeer.StoreKey")
    {
        if (OperatingSystem.IsBrowser()) throw new PlatformNotSupportedException("A browser's store cannot be encrypted: do not set HhsPeer.StoreKey there.");
        byte[] copy = [.. key];
        if (copy.Length != KeyBytes) throw Refused($"{subject} has {copy.Length} bytes");
        // Zeros are the content of an array that was never filled, or was cleared too early.
        return copy.AsSpan().ContainsAnyExcept((byte)0) ? copy : throw Refused($"{subject} has only zeros");
    }

    private static ArgumentException Refused(string reason) => new(
        $"{reason}. Create it once with RandomNumberGenerator.GetBytes({KeyBytes}), and keep it in the system's key store.");

    private const int KeyBytes = 32;
}
