using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Hhs.Sqlite;

namespace Hhs.Actors.Tests.Journal;

/// <summary>The permissions of a node's files on Windows, below a folder that all users may read.</summary>
[SupportedOSPlatform("windows")]
public sealed class WindowsAccessTests : IDisposable
{
    private readonly DirectoryInfo _shared = Directory.CreateTempSubdirectory("hhs-access-");

    public void Dispose() => _shared.Delete(recursive: true);

    [Fact]
    public void Other_users_cannot_read_a_new_store_key_or_backup()
    {
        ShareFolder();
        DataFolder.Prepare(At("node"));
        SqliteJournal.Open(At("node/store.db")).Dispose();
        IdentityFile.LoadOrCreate(At("identity.json"));
        SqliteBackup.Write(At("node/store.db"), At("backup.db"), TestContext.Current.CancellationToken);

        Assert.DoesNotContain(["node/store.db", "identity.json", "backup.db"], UsersCanRead);
    }

    [Theory]
    [InlineData("*\n", false), InlineData("bin\n", true)]
    public void An_existing_folder_is_repaired_but_the_users_own_files_keep_their_permissions(string ignored, bool isUsersFolder)
    {
        ShareFolder();
        Directory.CreateDirectory(At("node"));
        foreach (string name in (string[])[".gitignore", "store.db", "notes.txt"]) File.WriteAllText(At($"node/{name}"), ignored);
        Assert.True(UsersCanRead("node/store.db"));

        DataFolder.Prepare(At("node"));

        Assert.False(UsersCanRead("node/store.db"));
        Assert.Equal(isUsersFolder, UsersCanRead("node/notes.txt"));
    }

    private static SecurityIdentifier Users => new(WellKnownSidType.BuiltinUsersSid, null);

    private string At(string path) => Path.Join(_shared.FullName, path);

    private void ShareFolder()
    {
        Assert.SkipUnless(OperatingSystem.IsWindows(), "only Windows has these permissions");
        var security = _shared.GetAccessControl();
        const InheritanceFlags All = InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit;
        security.AddAccessRule(new(Users, FileSystemRights.Read, All, PropagationFlags.None, AccessControlType.Allow));
        _shared.SetAccessControl(security);
    }

    private bool UsersCanRead(string path) => new FileInfo(At(path)).GetAccessControl()
        .GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier))
        .Cast<FileSystemAccessRule>().Any(rule => rule.IdentityReference == Users);
}
