using System.Buffers;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json;
using Hhs.Actors.Settings;
using Hhs.Replicas;
using Hhs.Sqlite;
using Argon2Parameters = NSec.Cryptography.Argon2Parameters;

namespace Hhs.Actors;

/// <summary>
/// Reads and writes a node's identity file. The file is JSON with the signature algorithm, the public key and the secret key, and only its owner may read it.
/// </summary>
/// <remarks>
/// The keys are in Base64. The tracker of the TypeScript implementation stores the same fields.
/// A file with a passphrase has the format of <see cref="LockedIdentity"/>.
/// </remarks>
internal static class IdentityFile
{
    /// <summary>The name of the identity file in a data folder.</summary>
    public const string Name = "identity.json";

    /// <summary>Returns the path of the identity file for these settings, or null if the identity is not stored on disk.</summary>
    public static string? PathOf(HhsSettings settings) =>
        settings.IdentityPath ?? (settings.DataDirectory is { } directory ? Path.Combine(directory, Name) : null);

    /// <summary>Reads an identity. Returns null if the file does not exist.</summary>
    /// <exception cref="IdentityFileException">The file is damaged, or everybody can read it.</exception>
    public static SecretKey? TryLoad(string path) => TryLoad(path, passphrase: null);

    /// <summary>Reads an identity, and asks for the passphrase if the file has one. Warns if other users' access cannot be removed.</summary>
    internal static SecretKey? TryLoad(string path, Func<string?>? passphrase, Action<string>? log = null) =>
        !File.Exists(path) ? null : Read(path, log) switch
        {
            (_, { } encrypted) => Open(path, encrypted, passphrase),
            var (key, _) => key,
        };

    /// <summary>Returns the public key, which needs no passphrase, or null if the file does not exist.</summary>
    internal static PublicKey? PublicKeyOf(string path)
    {
        if (!File.Exists(path)) return null;
        var (key, encrypted) = Read(path, log: null);
        return encrypted is null ? key!.PublicKey : new(Suite, encrypted.PublicKey);
    }

    /// <summary>Returns whether the file exists and has a passphrase.</summary>
    internal static bool HasPassphrase(string path) => File.Exists(path) && Read(path, log: null).Locked is not null;

    private static (SecretKey? Key, LockedIdentity? Locked) Read(string path, Action<string>? log)
    {
        if (!OperatingSystem.IsWindows()) RestrictToOwner(path, log);
        else if (!OwnerAccess.TryRepair(new FileInfo(path))) log?.Invoke(ReadableWarning(path));
        try
        {
            string text = File.ReadAllText(path);
            // Use this library's own JSON reader. Every command-line command reads this file, and loading System.Text.Json would slow down its start.
            if (!LiteralReader.TryRead(Encoding.UTF8.GetBytes(text), out var json, out var fault)) throw new FormatException($"{fault.Detail}.");
            string suite = TextIn(json, "suite");
            if (suite == LockedIdentity.SuiteName)
                return LockedIdentity.TryRead(text, out var encrypted, out string why) ? (null, encrypted) : throw new IdentityFileException($"{path} {why}");
            if (suite != Suite) throw new IdentityFileException($"{path} is for another signature suite than ed25519");
            var key = SecretKey.FromSeed(Convert.FromBase64String(TextIn(json, "secretKey")));
            if (!Convert.FromBase64String(TextIn(json, "publicKey")).AsSpan().SequenceEqual(key.PublicKey.Key.Span))
                throw KeyMismatchError(path);
            return (key, null);
        }
        catch (Exception failure) when (failure is FormatException or ArgumentException)
        {
            throw new IdentityFileException($"{path} is damaged: {failure.Message} Restore it from a backup, or move it away to make a new identity", failure);
        }
    }

    private static string TextIn(Literal json, string field) => (json as Literal.Map)?.Text(field) ?? throw new FormatException($"it has no {field}.");

    private static SecretKey Open(string path, LockedIdentity encrypted, Func<string?>? passphrase)
    {
        if (passphrase?.Invoke() is not { } given)
            throw PassphraseError($"{path} has a passphrase: give it by {nameof(HhsSettings)}.{nameof(HhsSettings.IdentityPassphrase)}");
        byte[] seed = encrypted.Open(given) ?? throw PassphraseError($"this is not the passphrase of {path}, or the file was changed");
        var key = SecretKey.FromSeed(seed);
        return key.PublicKey.Key.Span.SequenceEqual(encrypted.PublicKey) ? key : throw KeyMismatchError(path);
    }

    /// <summary>Reads an identity, or creates one if the file does not exist.</summary>
    /// <exception cref="IdentityFileException">The file is damaged, or everybody can read it.</exception>
    public static SecretKey LoadOrCreate(string path) => LoadOrCreate(path, passphrase: null);

    /// <summary>Reads or creates an identity, and asks for the passphrase if the file has one. Warns if other users' access cannot be removed.</summary>
    internal static SecretKey LoadOrCreate(string path, Func<string?>? passphrase, Action<string>? log = null) =>
        TryLoad(path, passphrase, log) ?? Create(path, passphrase);

    /// <summary>Writes an identity. An existing file is replaced only if it holds the same identity.</summary>
    /// <param name="path">The identity file.</param>
    /// <param name="key">The identity.</param>
    /// <param name="passphrase">The new passphrase, or an empty string for none.</param>
    /// <param name="cost">The Argon2 parameters, which set the cost of guessing a passphrase.</param>
    internal static void Save(string path, SecretKey key, string passphrase, Argon2Parameters cost)
    {
        byte[] text = passphrase.Length == 0 ? ToPlainJson(key) : LockedIdentity.Seal(key, passphrase, cost).Write();
        // If the path is a symbolic link, write to the file that it points to.
        // Replacing the link itself would leave that file on disk, with the key not protected by the new passphrase.
        if (File.Exists(path)) path = RealPath.Resolve(path);
        using var lockFile = TakeLock(path);
        if (PublicKeyOf(path) is { } existing && existing.KeyId != key.KeyId)
            throw new IdentityFileException($"{path} has another identity by now, and was left alone");
        Write(path, text, overwrite: true);
    }

    // Makes the file accessible only to its owner. Group access is removed without an error, because Kubernetes grants it again at each start of a pod.
    // If everybody has access, this throws, because the key may have leaked. It does not throw on file systems such as FAT, which cannot restrict access.
    [UnsupportedOSPlatform("windows")]
    private static void RestrictToOwner(string path, Action<string>? log)
    {
        var others = File.GetUnixFileMode(path) & Others;
        if (others == 0) return;
        if ((others & Everybody) != 0 && SupportsPermissions(path))
            throw new IdentityFileException($"{path} can be read by everybody on this machine. If nobody else has seen it, run: chmod 600 {path}");
        try
        {
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) & ~Others);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The permissions cannot be changed: the file belongs to another user, or the file system does not support them. A warning is logged below.
        }
        if ((File.GetUnixFileMode(path) & Others) != 0) log?.Invoke(ReadableWarning(path));
    }

    private static string ReadableWarning(string path) =>
        $"{path} is readable by other users, and its permissions cannot be changed there: they can act as this node";

    // Returns whether a file in this folder can be restricted to its owner.
    [UnsupportedOSPlatform("windows")]
    private static bool SupportsPermissions(string path)
    {
        try
        {
            using var probe = new FileStream($"{path}.{Path.GetRandomFileName()}", new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                Options = FileOptions.DeleteOnClose,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
            return (File.GetUnixFileMode(probe.SafeFileHandle) & Others) == 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static SecretKey Create(string path, Func<string?>? passphrase)
    {
        using var lockFile = TakeLock(path);
        if (TryLoad(path, passphrase) is { } existing) return existing;
        var key = SecretKey.Generate(SystemRandom.Instance);
        Write(path, ToPlainJson(key), overwrite: false);
        return key;
    }

    private static byte[] ToPlainJson(SecretKey key)
    {
        byte[] seed = new byte[SecretKey.SeedBytes];
        key.CopySeedTo(seed);
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json, Indented))
        {
            writer.WriteStartObject();
            writer.WriteString("suite", Suite);
            writer.WriteBase64String("publicKey", key.PublicKey.Key.Span);
            writer.WriteBase64String("secretKey", seed);
            writer.WriteEndObject();
        }
        return json.WrittenSpan.ToArray();
    }

    // Write a temporary file and rename it, so that a crash cannot leave half an identity.
    private static void Write(string path, byte[] text, bool overwrite)
    {
        string draft = $"{path}.{Path.GetRandomFileName()}";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        try
        {
            using (var file = OwnerAccess.Open(draft, options))
            {
                file.Write(text);
                FileFlush.Flush(file);
            }
            File.Move(draft, path, overwrite);
            FolderFlush.Flush(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
        catch
        {
            File.Delete(draft);
            throw;
        }
    }

    // Takes an exclusive lock file, so that two processes cannot create the identity at once.
    // File.Move alone does not prevent that: on Unix it checks for the target and moves in two steps, so one process could overwrite the
    // other's file.
    private static FileStream TakeLock(string path)
    {
        string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        if (!Directory.Exists(folder)) DataFolder.Prepare(folder);
        path += ".lock";
        for (long deadline = Environment.TickCount64 + LockTimeoutMilliseconds; ;)
        {
            try
            {
                return new(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 1, FileOptions.DeleteOnClose);
            }
            catch (IOException failure) when (StoreLock.IsHeldElsewhere(failure) && Environment.TickCount64 < deadline)
            {
                Thread.Sleep(LockRetryDelay);
            }
        }
    }

    private static IdentityFileException PassphraseError(string message) => new(message) { IsPassphraseError = true };

    private static IdentityFileException KeyMismatchError(string path) =>
        new($"{path}: the public key does not belong to the secret key. Restore the file from a backup");

    private static readonly JsonWriterOptions Indented = new() { Indented = true };

    private static readonly TimeSpan LockRetryDelay = TimeSpan.FromMilliseconds(5);

    private const string Suite = "ed25519";

    // Only a running process holds the lock. It may be very slow, for example when all nodes of a cluster start on one machine.
    private const long LockTimeoutMilliseconds = 300_000;

    private const UnixFileMode Everybody = UnixFileMode.OtherRead | UnixFileMode.OtherWrite;
    private const UnixFileMode Others = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | Everybody;
}
