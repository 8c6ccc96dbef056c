using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Identity;
using Hhs.Replicas;
using NSec.Cryptography;

namespace Hhs.Actors.Tests.Settings;

/// <summary>An identity file with a passphrase: what opens it, and what is refused.</summary>
public sealed class IdentityPassphraseTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-passphrase-");

    public void Dispose() => _folder.Delete(recursive: true);

    private string Identity => Path.Combine(_folder.FullName, IdentityFile.Name);

    [Theory]
    [InlineData("caf\u00e9 au lait")]
    [InlineData("cafe\u0301 au lait")]      // as a Mac's files have it
    [InlineData("caf\u00e9 au lait\n")]     // as an editor ends a file
    [InlineData("caf\u00e9 au lait\r\n")]
    public void The_documented_identity_file_opens_with_any_Unicode_form_or_line_ending_of_its_passphrase(string passphrase)
    {
        File.WriteAllText(Identity, OfThePage);
        KeepToOwner();
        var key = IdentityFile.TryLoad(Identity, () => passphrase)!;
        byte[] seed = new byte[SecretKey.SeedBytes];
        key.CopySeedTo(seed);
        Assert.Equal(Enumerable.Range(0, 32).Select(i => (byte)i), seed);
        Assert.Equal(key.PublicKey, IdentityFile.PublicKeyOf(Identity));
    }

    [Theory]
    [InlineData("")]
    [InlineData("cafe au lait")]
    [InlineData(" caf\u00e9 au lait")]
    [InlineData("caf\u00e9 au lait ")]
    [InlineData("caf\u00e9  au lait")]
    [InlineData("Caf\u00e9 au lait")]
    public void A_wrong_passphrase_is_refused_and_leaves_the_identity_file_unchanged(string passphrase)
    {
        File.WriteAllText(Identity, OfThePage);
        KeepToOwner();
        Assert.True(Assert.Throws<IdentityFileException>(() => IdentityFile.LoadOrCreate(Identity, () => passphrase)).IsPassphraseError);
        Assert.Equal(OfThePage, File.ReadAllText(Identity));
    }

    [Fact]
    public void A_passphrase_is_set_changed_and_removed_and_the_identity_stays()
    {
        var key = IdentityFile.LoadOrCreate(Identity);
        foreach (string passphrase in (string[])["one", "two", "two"])
        {
            string before = File.ReadAllText(Identity);
            IdentityFile.Save(Identity, key, passphrase, Cheap);
            Assert.NotEqual(before, File.ReadAllText(Identity));   // each time under a new salt
            Assert.True(IdentityFile.HasPassphrase(Identity));
            Assert.Equal(key.KeyId, IdentityFile.TryLoad(Identity, () => passphrase)!.KeyId);
            Assert.Throws<IdentityFileException>(() => IdentityFile.TryLoad(Identity));
            if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Identity));
        }
        IdentityFile.Save(Identity, key, "", Cheap);
        Assert.Equal(key.KeyId, IdentityFile.TryLoad(Identity)!.KeyId);
        Assert.Equal([IdentityFile.Name], _folder.GetFiles().Select(file => file.Name));
    }

    [Fact]
    public void Saving_follows_a_symbolic_link_and_refuses_to_overwrite_another_identity()
    {
        var key = IdentityFile.LoadOrCreate(Identity);
        if (!OperatingSystem.IsWindows())   // only administrators make links there
        {
            string link = Path.Combine(_folder.FullName, "link.json");
            File.CreateSymbolicLink(link, IdentityFile.Name);
            IdentityFile.Save(link, key, "one", Cheap);
            Assert.NotNull(new FileInfo(link).LinkTarget);
            Assert.True(IdentityFile.HasPassphrase(Identity));
        }
        string before = File.ReadAllText(Identity);
        Assert.Throws<IdentityFileException>(() => IdentityFile.Save(Identity, SecretKey.Generate(SystemRandom.Instance), "two", Cheap));
        Assert.Equal(before, File.ReadAllText(Identity));
    }

    [Fact]
    public void Saving_a_passphrase_follows_a_relative_symbolic_link_inside_a_linked_folder()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "a link needs a privilege there");
        var key = IdentityFile.LoadOrCreate(Identity);
        string real = _folder.CreateSubdirectory("live").FullName, linked = Path.Combine(_folder.CreateSubdirectory("etc").FullName, "hhs");
        File.CreateSymbolicLink(Path.Combine(real, "link.json"), $"../{IdentityFile.Name}");
        Directory.CreateSymbolicLink(linked, real);
        IdentityFile.Save(Path.Combine(linked, "link.json"), key, "one", Cheap);
        Assert.True(IdentityFile.HasPassphrase(Identity));
    }

    // Without asking for the passphrase, and so before anything is derived.
    [Theory]
    [InlineData("\"memoryKiB\":8", "\"memoryKiB\":2147483647")]
    [InlineData("\"memoryKiB\":8", "\"memoryKiB\":1048577")]
    [InlineData("\"memoryKiB\":8", "\"memoryKiB\":7")]
    [InlineData("\"memoryKiB\":8", "\"memoryKiB\":-8")]
    [InlineData("\"memoryKiB\":8", "\"memoryKiB\":99999999999")]
    [InlineData("\"memoryKiB\":8,", "")]
    [InlineData("\"passes\":1", "\"passes\":17")]
    [InlineData("\"passes\":1", "\"passes\":0")]
    [InlineData("\"passes\":1", "\"passes\":1,\"passes\":1")]
    [InlineData("\"passes\":1", "\"passes\":1,\"lanes\":4")]
    [InlineData("\"salt\":\"AQID", "\"salt\":\"")]
    [InlineData("\"salt\":\"AQID", "\"salt\":\"!QID")]
    [InlineData("\"sealedKey\":\"Tqjo", "\"sealedKey\":\"")]
    [InlineData("\"publicKey\":\"A6EH", "\"publicKey\":\"")]
    public void Invalid_or_too_costly_key_derivation_fields_are_refused_before_the_passphrase_is_requested(string field, string changed)
    {
        Assert.Contains(field, OfThePage, StringComparison.Ordinal);
        File.WriteAllText(Identity, OfThePage.Replace(field, changed, StringComparison.Ordinal));
        KeepToOwner();
        Assert.False(Assert.Throws<IdentityFileException>(() => IdentityFile.LoadOrCreate(Identity, () => throw new InvalidOperationException("asked"))).IsPassphraseError);
    }

    [Theory]
    [InlineData("\"memoryKiB\":8", "\"memoryKiB\":9")]
    [InlineData("\"passes\":1", "\"passes\":2")]
    [InlineData("\"salt\":\"AQID", "\"salt\":\"AQIE")]
    [InlineData("\"sealedKey\":\"Tqjo", "\"sealedKey\":\"Tqjp")]
    [InlineData("\"publicKey\":\"A6EH", "\"publicKey\":\"A6EI")]
    public void A_tampered_field_of_the_identity_file_is_detected(string field, string changed)
    {
        File.WriteAllText(Identity, OfThePage.Replace(field, changed, StringComparison.Ordinal));
        KeepToOwner();
        Assert.Throws<IdentityFileException>(() => IdentityFile.TryLoad(Identity, () => "caf\u00e9 au lait"));
    }

    [Fact]
    public void A_truncated_identity_file_is_refused_and_kept()
    {
        for (int length = 0; length < OfThePage.Length; length++)
        {
            File.WriteAllText(Identity, OfThePage[..length]);
            KeepToOwner();
            Assert.Throws<IdentityFileException>(() => IdentityFile.LoadOrCreate(Identity, () => "caf\u00e9 au lait"));
            Assert.Equal(length, new FileInfo(Identity).Length);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_needs_the_IdentityPassphrase_setting_to_open_a_protected_identity()
    {
        File.WriteAllText(Identity, OfThePage);
        KeepToOwner();
        var settings = new HhsSettings { DataDirectory = _folder.FullName };
        var refused = await Assert.ThrowsAsync<IdentityFileException>(() => HhsNode.StartAsync(settings));
        Assert.Contains("HhsSettings.IdentityPassphrase", refused.Message, StringComparison.Ordinal);
        await using var node = await HhsNode.StartAsync(settings with { IdentityPassphrase = () => "caf\u00e9 au lait" });
        Assert.Equal(IdentityFile.PublicKeyOf(Identity), node.PublicKey);
    }

    private void KeepToOwner()
    {
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(Identity, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    private static readonly Argon2Parameters Cheap = new() { DegreeOfParallelism = 1, MemorySize = 8, NumberOfPasses = 1 };

    // docs/protocol/identities.md has the same, made by hand from what the page says.
    private const string OfThePage =
        """{"suite":"ed25519-with-passphrase","publicKey":"A6EHv/POEL4dcN0Y50vAmWfk1jCbpQ1fHdyGZBJVMbg=","memoryKiB":8,"passes":1,"salt":"AQIDBAUGBwgJCgsMDQ4PEA==","sealedKey":"TqjoCpULdgzzM1+I4iLZTr2uTjcTZfok9WAz3L3RnwGaUuG6awX5iWkSzoBcHB/B"}""";
}
