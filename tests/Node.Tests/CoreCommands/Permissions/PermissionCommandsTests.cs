using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

public sealed class PermissionCommandsTests
{
    [Fact]
    public async Task A_new_permission_that_manages_itself_is_refused()
    {
        using var data = new DataFolder();

        var created = await data.HhsAsync("create", "caps", "team", "--cap", "admin=admin");

        Assert.Equal(ExitCode.Refused, created.Code);
        Assert.Contains("'admin' would manage itself", created.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("team", (await data.HhsAsync("list")).Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Only_holders_of_a_permission_can_write_and_the_refusal_names_the_permission()
    {
        using DataFolder alice = new(), bob = new();
        string bobKey = await PublicKey(bob), bobId = await KeyId(bob);
        await Do(alice, "create", "caps", "team", "--cap", "write", "--cap", "lead", "--cap", "tag=lead,creator");
        string set = await alice.CreateSetAsync("notes", "--caps", "team", "--require", "add=write", "--require", "delete=write");
        await Do(alice, "add", "notes", "by alice");
        await Do(alice, "permissions", "enroll", "team", bobKey);
        await Do(alice, "permissions", "advance", "notes");
        await Sync(alice, bob, set);
        await Fails(bob, ExitCode.Refused, $"author '{bobId}' does not have capability 'write'", "add", set, "too early");

        await Do(alice, "permissions", "grant", "team", bobId, "write");
        await Do(alice, "permissions", "advance", "notes");
        await Sync(alice, bob, set);
        await Do(bob, "add", set, "by bob");

        var caps = await Show(alice, "team");
        Assert.Equal(["lead", "tag", "write"], caps.GetProperty("capabilities").EnumerateArray().Select(c => c.GetProperty("capability").GetString()));
        Assert.Equal(bobId, caps.GetProperty("capabilities")[2].GetProperty("holders")[0].GetString());
        var last = (await bob.HhsAsync("log", set, "--json")).Json[^1];
        Assert.Equal(bobId, last.GetProperty("author").GetString());
        Assert.True(last.GetProperty("counts").GetBoolean());
        Assert.Contains(bobId[..8], (await bob.HhsAsync("log", set)).Output, StringComparison.Ordinal);

        // Concurrent with what bob added, which alice has not seen.
        await Do(alice, "permissions", "revoke", "team", bobId, "write");
        await Do(alice, "permissions", "advance", "notes");
        await Sync(alice, bob, set);
        Assert.Equal(["by alice"], (await Show(bob, set)).GetProperty("elements").EnumerateArray().Select(e => e.GetProperty("element").GetString()));
        Assert.Contains("VOID", (await bob.HhsAsync("log", set)).Output, StringComparison.Ordinal);
        await Fails(bob, ExitCode.Refused, "'write'", "add", set, "too late");
    }

    // Released peers judge so. Bob is offline, and writes on a version in which he has the permission.
    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_write_concurrent_with_a_revocation_counts_if_it_arrives_after_a_new_grant_and_that_grant_warns(bool arrivesFirst)
    {
        using DataFolder alice = new(), bob = new();
        string bobId = await KeyId(bob);
        await Do(alice, "create", "caps", "team", "--cap", "write", "--cap", "read");
        string set = await alice.CreateSetAsync("notes", "--caps", "team", "--require", "all=write");
        await Do(alice, "permissions", "enroll", "team", await PublicKey(bob));
        Assert.Equal(("", ""), (await GrantAsync("write"), await GrantAsync("write")));
        await Do(alice, "permissions", "advance", "notes");
        await Sync(alice, bob, set);
        await Do(alice, "permissions", "revoke", "team", bobId, "write");
        await Do(alice, "permissions", "advance", "notes");
        await Do(bob, "add", set, "while revoked");

        if (arrivesFirst) await Sync(bob, alice, set);
        Assert.Equal("", await GrantAsync("read"));
        Assert.Contains("had lost 'write'", await GrantAsync("write"), StringComparison.Ordinal);
        await Do(alice, "permissions", "advance", "notes");
        await Sync(bob, alice, set);
        Assert.Equal(arrivesFirst ? 0 : 1, (await Show(alice, "notes")).GetProperty("elements").GetArrayLength());

        async Task<string> GrantAsync(string permission) => (await alice.HhsAsync("permissions", "grant", "team", bobId, permission)).Errors;
    }

    [Fact]
    public async Task Every_native_data_type_can_be_created_with_a_permissions_object()
    {
        using var data = new DataFolder();
        await Do(data, "create", "caps", "team", "--cap", "write");
        foreach (var (kind, operation) in ((string, string)[])[("counter", "add"), ("growset", "add"), ("list", "insert"), ("log", "append"), ("record", "set"), ("register", "set"), ("text", "insert")])
            await Do(data, "create", kind, $"my {kind}", "--caps", "team", "--require", $"{operation}=write");
        await Do(data, "inc", "my counter", "3");
        var shown = await Show(data, "my counter");
        Assert.Equal("3", shown.GetProperty("byAuthor").GetProperty(await KeyId(data)).GetString());
    }

    [Fact]
    public async Task Invalid_permission_commands_are_explained()
    {
        using var data = new DataFolder();
        await Do(data, "create", "caps", "team", "--cap", "write");
        string key = await KeyId(data);
        await Fails(data, ExitCode.BadInput, "need --caps", "create", "text", "t", "--require", "insert=write");
        await Fails(data, ExitCode.BadInput, "at least one --require", "create", "text", "t", "--caps", "team");
        await Fails(data, ExitCode.BadInput, "expected OPERATION=PERMISSION", "create", "text", "t", "--caps", "team", "--require", "insert");
        await Fails(data, ExitCode.Refused, "does not have: 'paint'. Its operations are insert, delete",
            "create", "text", "t", "--caps", "team", "--require", "paint=write");
        await Fails(data, ExitCode.NotFound, "no object here has the name 'nobody'", "create", "text", "t", "--caps", "nobody", "--require", "insert=write");
        await Fails(data, ExitCode.BadInput, "'hhs permissions enroll' needs the public key", "permissions", "enroll", "team", key);
        await Fails(data, ExitCode.BadInput, "is not a key id", "permissions", "grant", "team", "bob", "write");
        await Fails(data, ExitCode.Refused, "cap", "permissions", "grant", "team", key, "fly");
        await Fails(data, ExitCode.BadInput, "'creator' is reserved", "permissions", "define", "team", "creator");
        await Fails(data, ExitCode.BadInput, "'creator' is reserved", "create", "caps", "others", "--cap", "creator=write", "--cap", "write");
    }

    [Fact]
    public async Task Creating_permissions_for_the_older_TypeScript_version_warns_that_revocations_do_not_last()
    {
        using var data = new DataFolder();
        var made = await data.HhsAsync("create", "caps", "shared", "--cap", "write", "--original", "d3c0937", "--json");
        Assert.Equal(0, made.Code);
        Assert.Equal("hhs/cap_v1", made.Json[0].GetProperty("type").GetString());
        Assert.Contains("a revocation does not last", made.Errors, StringComparison.Ordinal);
        Assert.Empty((await data.HhsAsync("create", "caps", "newest", "--cap", "write", "--original", "newest", "--json")).Errors);
        Assert.Equal("hhs-actors/cap_v1", (await data.HhsAsync("create", "caps", "ours", "--json")).Json[0].GetProperty("type").GetString());
    }
}
