using static Hhs.Node.Tests.Commands.PrivateTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>Commands that get a wrong key, or run twice: they say what came of it.</summary>
public sealed class WrongKeyResultTests
{
    private static readonly string Nobody = $"{new string('A', 43)}=";

    [Fact(Timeout = Hang.Test)]
    public async Task The_revoke_command_refuses_unenrolled_keys_and_creators_and_names_the_objects_that_must_still_apply_the_revocation()
    {
        using DataFolder ann = new(), bob = new();
        string bobs = await OfAsync(bob, "keyId", "id");
        await Done(ann, "create", "caps", "team", "--cap", "write");
        await Done(ann, "create", "set", "notes", "--caps", "team", "--require", "add=write");
        await Done(ann, "permissions", "enroll", "team", await OfAsync(bob, "publicKey", "id"));
        await Done(ann, "permissions", "grant", "team", bobs, "write");
        await FailsAsync(ann, 1, "is not enrolled", "permissions", "revoke", "team", Nobody, "write");
        await FailsAsync(ann, 1, "is a creator", "permissions", "revoke", "team", await OfAsync(ann, "keyId", "id"), "write");

        var revoked = await Done(ann, "permissions", "revoke", "team", bobs, "write");
        Assert.StartsWith($"revoked write: {bobs}", revoked.Output, StringComparison.Ordinal);
        Assert.Contains("'hhs permissions advance': run it for 'notes'", revoked.Errors, StringComparison.Ordinal);
        Assert.Contains("did not hold write", (await Done(ann, "permissions", "revoke", "team", bobs, "write")).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_block_and_allow_list_commands_refuse_the_key_of_a_user_and_name_the_key_of_the_device()
    {
        using DataFolder ann = new(), bob = new();
        string device = await OfAsync(bob, "keyId", "id");
        await Done(ann, "create", "text", "diary", "--private");
        await Done(ann, "members", "diary", "add", await OfAsync(bob, "card", "id", "--card"));
        string person = (await Done(ann, "members", "diary", "--json")).Json
            .Single(one => !one.GetProperty("you").GetBoolean()).GetProperty("person").GetString()!;
        await FailsAsync(ann, 2, device, "block", person);
        await FailsAsync(ann, 2, device, "offer", "diary", person);
        await FailsAsync(ann, 2, "the key of this node", "block", await OfAsync(ann, "keyId", "id"));

        await Done(ann, "block", device);
        Assert.Contains($"was not blocked; still blocked: {device}", (await Done(ann, "unblock", Nobody)).Output, StringComparison.Ordinal);
        Assert.StartsWith("unblocked", (await Done(ann, "unblock", device)).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Setting_an_allow_list_to_permission_holders_refuses_an_object_without_permissions_and_warns_of_unknown_names()
    {
        using var data = new DataFolder();
        await Done(data, "create", "set", "notes");
        await Done(data, "create", "caps", "team", "--cap", "read");
        await FailsAsync(data, 1, "not a capability object", "offer", "notes", "--holders", "notes", "--capability", "read");
        Assert.Contains("everyone", (await Done(data, "offer", "notes")).Output, StringComparison.Ordinal);
        var mistyped = await Done(data, "offer", "notes", "--holders", "team", "--capability", "raed");
        Assert.Contains("no permission 'raed'", mistyped.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Copying_an_object_with_a_seed_creates_the_copy_only_once_and_never_writes_into_its_source()
    {
        using var data = new DataFolder();
        await Done(data, "create", "counter", "stock", "--seed", "one");
        await Done(data, "inc", "stock", "5");
        await FailsAsync(data, 2, "the id of the source", "create", "counter", "copy", "--from", "stock", "--seed", "one");
        for (int i = 0; i < 2; i++) await Done(data, "create", "counter", "copy", "--from", "stock", "--seed", "two");
        Assert.Equal(("5", "5"), (await OfAsync(data, "value", "show", "stock"), await OfAsync(data, "value", "show", "copy")));
        await Done(data, "inc", "stock");
        await FailsAsync(data, 1, "other contents", "create", "counter", "copy", "--from", "stock", "--seed", "two");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Removing_the_last_row_of_a_map_leaves_an_empty_map_that_accepts_new_rows()
    {
        using var data = new DataFolder();
        await Done(data, "import", data.Write("staff.csv", "key,city\nbob,Linz\n"));
        await Done(data, "set", "staff", "bob", "city", "Graz");
        await Done(data, "remove", "staff", "bob");
        Assert.StartsWith("0 items", (await Done(data, "show", "staff")).Output, StringComparison.Ordinal);
        await Done(data, "set", "staff", "bob", "name", "Bob");
        string shown = (await Done(data, "show", "staff")).Output;
        Assert.Equal((true, false), (shown.Contains("Bob", StringComparison.Ordinal), shown.Contains("Graz", StringComparison.Ordinal)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Adding_a_nested_object_warns_if_it_replaces_another_object()
    {
        using var data = new DataFolder();
        await Done(data, "create", "record", "page");
        Assert.Empty((await Done(data, "add", "page", "visits=counter")).Errors);
        Assert.Contains("held another object", (await Done(data, "add", "page", "visits=counter")).Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Dropping_an_object_names_the_SQL_table_that_still_has_its_rows()
    {
        using var data = new DataFolder();
        await Done(data, "create", "set", "names", "--element", "Bob");
        await Done(data, "tables", "add", "names", "--to", Path.Combine(data.Path, "shop.db"));
        Assert.Contains("'hhs tables drop names", (await Done(data, "drop", "names", "--whole", "--lose-changes")).Errors, StringComparison.Ordinal);
    }

    internal static async Task<string> OfAsync(DataFolder data, string field, params string[] arguments) =>
        (await Done(data, [.. arguments, "--json"])).Json[0].GetProperty(field).GetString()!;

    internal static async Task FailsAsync(DataFolder data, int code, string says, params string[] arguments)
    {
        var outcome = await data.HhsAsync(arguments);
        Assert.Equal(code, outcome.Code);
        Assert.Contains(says, outcome.Errors, StringComparison.Ordinal);
    }
}
