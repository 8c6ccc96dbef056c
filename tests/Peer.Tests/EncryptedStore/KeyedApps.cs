using System.Security.Cryptography;
using Hhs.Actors.Journal;
using Hhs.Peer.Tests.App;
using Hhs.Peer.Tests.Compatibility;

namespace Hhs.Peer.Tests.EncryptedStore;

/// <summary>Runs tests/Support/CipherProgram, which has the SQLite3MC bundle. The process of the tests has a SQLite without a cipher.</summary>
public abstract class KeyedApps : OldFolders
{
    protected const string Canary = "the-canary-sings-at-dawn";

    protected static string Key { get; } = RandomNumberGenerator.GetHexString(64);

    protected static string OtherKey { get; } = RandomNumberGenerator.GetHexString(64);

    protected string Folder => FolderOf("ann");

    protected string Database => FolderOf("ann/device.db");

    protected string TempFolder => Directory.CreateDirectory(FolderOf("temp")).FullName;

    private protected AppProcess Run(params string[] relays)
    {
        string build = Path.GetRelativePath(Checkout.At("tests/Peer.Tests"), AppContext.BaseDirectory);
        string name = OperatingSystem.IsWindows() ? "Hhs.CipherProgram.exe" : "Hhs.CipherProgram";
        return Ended(new AppProcess(Path.Join(Checkout.At("tests/Support/CipherProgram"), build, name), TempFolder, relays));
    }

    /// <summary>Starts the program, and leaves its store open with 20 notes and a private one. An empty key means a plain store.</summary>
    private protected async Task<AppProcess> FillAsync(string key, params string[] relays)
    {
        var app = Run(relays);
        Assert.Equal("opened", await OpenAsync(app, key));
        Assert.Equal("filled", await app.AskAsync($"fill\t{Canary}\t20"));
        return app;
    }

    private protected Task<string> OpenAsync(AppProcess app, string key) => app.AskAsync($"open\t{Folder}\t{key}");

    /// <summary>Checks that the program is refused with a fault and a remedy, without a key in the error, and without any change of the folder.</summary>
    private protected async Task AssertRefusedAsync(AppProcess app, string key, JournalFault fault, string remedy)
    {
        string[] before = Snapshot();
        string error = await OpenAsync(app, key);
        Assert.StartsWith($"refused {fault}: ", error, StringComparison.Ordinal);
        Assert.Contains(remedy, error, StringComparison.Ordinal);
        Assert.DoesNotContain(Key, error, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(OtherKey, error, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(before, Snapshot());
    }

    protected string[] Snapshot() =>
        [.. Directory.GetFiles(Folder).Order().Select(file => $"{Path.GetFileName(file)} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}")];

    protected void ChangeDatabase(Action<byte[]> change)
    {
        byte[] bytes = File.ReadAllBytes(Database);
        change(bytes);
        File.WriteAllBytes(Database, bytes);
    }
}
