using System.Runtime.Versioning;
using System.Text;
using Hhs.Actors.Node;
using Hhs.Node.Tests.Groups;
using Hhs.Replicas;
using Npgsql;

namespace Hhs.Node.Tests.Commands;

/// <summary>The passwords of SQL copies, and the copies of private objects.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class TableSecretTests
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    [Fact(Timeout = Hang.Test)]
    public async Task Only_its_owner_can_read_the_SQLite_file_of_a_private_map_also_if_it_existed_or_is_made_again()
    {
        Platform.NeedsUnix("file modes");
        using var ann = new DataFolder();
        string file = Path.Combine(ann.Path, "shop.db");
        await ann.SaysAsync(0, "create", "map", "people");
        await ann.SaysAsync(0, "create", "map", "health", "--private");
        await ann.SaysAsync(0, "tables", "add", "people", "--to", file);
        File.SetUnixFileMode(file, OwnerOnly | UnixFileMode.OtherRead);

        await ann.SaysAsync(0, "tables", "add", "health", "--to", file, "--yes");
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(file));

        File.Delete(file);
        await ann.SaysAsync(0, "tables");
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(file));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_password_of_an_address_is_in_a_file_of_its_own_until_the_last_table_is_dropped()
    {
        Platform.NeedsUnix("file modes");
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var ann = new DataFolder();
        var parts = new NpgsqlConnectionStringBuilder(server.ConnectionString);
        string address = $"postgresql://{parts.Username}@{parts.Host}:{parts.Port}/{parts.Database}";
        string passwords = Path.Combine(ann.Path, "sql-passwords.json"), backup = Path.Combine(ann.Path, "backup.db");
        await ann.SaysAsync(0, "create", "map", "people");
        await ann.SaysAsync(0, "create", "map", "towns");

        await ann.SaysAsync(0, "tables", "add", "people", "--to", address.Replace("@", ":sesame@", StringComparison.Ordinal));
        await ann.SaysAsync(0, "tables", "add", "towns", "--to", address);
        await ann.SaysAsync(0, "backup", backup);
        Assert.Equal(2, (await ann.JsonAsync("tables")).Count);
        Assert.Equal([passwords], Directory.GetFiles(ann.Path).Where(HasPassword));
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(passwords));

        await ann.SaysAsync(0, "tables", "drop", "people", "--from", address);
        await ann.SaysAsync(0, "tables", "drop", "towns", "--from", address);
        Assert.False(File.Exists(passwords));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("tables")]
    [InlineData("backup")]
    public async Task A_password_that_an_earlier_release_has_stored_is_in_no_later_backup(string firstCommand)
    {
        using var ann = new DataFolder();
        string id = await ann.CreateSetAsync("shopping"), backup = Path.Combine(ann.Path, "backup.db");
        string address = $"postgresql://ann:sesame@/shop?host={ann.Path}";
        await using (var node = await HhsNode.StartAsync(new() { DataDirectory = ann.Path }))
            node.Journal.PutSetting(StoreKeys.Tables + address, Encoding.UTF8.GetBytes($$$"""{"shopping":{"Object":"{{{id}}}","IsWritten":false}}"""));

        if (firstCommand == "tables") await TypeCommandsTests.Fails(ann, ExitCode.Failed, "the table shopping is not up to date", "tables");
        await ann.SaysAsync(0, "backup", backup);

        Assert.False(HasPassword(backup));
        Assert.Contains("shopping", await ann.SaysAsync(ExitCode.Failed, "tables"), StringComparison.Ordinal);
        Assert.True(HasPassword(Path.Combine(ann.Path, "sql-passwords.json")));
    }

    private static bool HasPassword(string file) => File.ReadAllBytes(file).AsSpan().IndexOf("sesame"u8) >= 0;
}
