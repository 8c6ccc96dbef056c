using System.Text;
using System.Text.Json;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Node.Tests.Commands.Parts;

/// <summary>Claims about what an object holds: made, and held against the log.</summary>
public sealed class ClaimCommandTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_signed_snapshot_is_created_and_verified_by_a_full_copy_but_not_by_a_partial_copy()
    {
        using DataFolder alice = new(), bob = new();
        string id = await PartCommandTests.CreateLogAsync(alice, 3);
        var made = await alice.HhsAsync("claim", "diary", "--json");
        Assert.True(made.Code == 0, made.Errors);
        Assert.Equal(4, made.Json[0].GetProperty("state").GetProperty("entries").GetInt32());
        string file = alice.Write("claim.json", made.Output);
        Assert.Contains((await alice.HhsAsync("id", "--json")).Json[0].GetProperty("keyId").GetString()!, (await alice.HhsAsync("claim", "diary")).Output);

        await alice.HhsAsync("add", "diary", "later");   // a claim is about its version
        await using (var checking = alice.Start("claim", "diary", "--check", "-"))
        {
            await checking.Input.WriteAsync(made.Output);
            checking.Input.Close();
            await checking.LineWithAsync("true: ");
            Assert.Equal(0, await checking.EndAsync());
        }

        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        using var listening = JsonDocument.Parse(await serving.LineWithAsync("listening"));
        string address = listening.RootElement.GetProperty("addresses")[0].GetString()!;
        Assert.Equal(0, (await alice.HhsAsync("claim", "diary", "--check", file)).Code);   // by the running node

        // A part rests on a claim, and cannot say whether it is true.
        Assert.Equal(0, (await bob.HhsAsync("join", id, "--peer", address, "--part", "last 1", "--until-synced")).Code);
        foreach (string[] asked in (string[][])[["claim", id], ["claim", id, "--check", file]])
        {
            var refused = await bob.HhsAsync(asked);
            Assert.Equal(1, refused.Code);
            Assert.Contains("is a partial copy", refused.Errors);
        }
        string rests = bob.Write("held.json", (await bob.HhsAsync("claim", id, "--held", "--json")).Output);
        Assert.Equal(0, (await alice.HhsAsync("claim", "diary", "--check", rests)).Code);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Changes_that_a_partial_copy_set_aside_are_listed_by_the_log_command_and_deleted_with_their_object()
    {
        using DataFolder alice = new();
        string id = await PartCommandTests.CreateLogAsync(alice, 1);
        using (var store = SqliteJournal.Open(alice.Store))
        {
            store.PutSetting($"set-aside/{id}/0000000000", JsonText.Write(Literal.Map.Of(("value", "first"))));
            store.PutSetting($"set-aside/{id}/0000000001", JsonText.Write(Literal.Map.Of(("value", "second"))));
        }
        var listed = await alice.HhsAsync("log", "diary", "--set-aside", "--json");
        Assert.Equal(["first", "second"], listed.Json.Select(change => change.GetProperty("payload").GetProperty("value").GetString()));
        Assert.Equal(0, (await alice.HhsAsync("drop", "diary", "--whole", "--lose-changes")).Code);
        using (var store = SqliteJournal.Open(alice.Store)) Assert.Empty(store.Settings("set-aside/"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Checking_a_false_snapshot_names_its_signer_and_prints_the_true_root_hash()
    {
        using DataFolder alice = new(), bob = new();
        string id = await PartCommandTests.CreateLogAsync(alice, 3);
        string own = (await alice.HhsAsync("claim", "diary", "--json")).Output.Trim();
        Assert.True(LiteralReader.TryRead(Encoding.UTF8.GetBytes(own), out var literal, out _));
        Assert.True(SignedSnapshot.TryRead(literal, out var truth, out _));
        var liar = SecretKey.Generate(SystemRandom.Instance);
        string file = alice.Write("false.json", SignedSnapshot.Make(truth.Head with { Collections = ContentHash.Of("something else"u8) }, liar).ToLiteral().ToString());

        var caught = await alice.HhsAsync("claim", "diary", "--check", file);
        Assert.Equal(6, caught.Code);
        Assert.Contains($"FALSE: {liar.PublicKey.KeyId}", caught.Output);
        Assert.Contains(truth.Head.Root.ToString(), caught.Output);
        Assert.False((await alice.HhsAsync("claim", "diary", "--check", file, "--json")).Json[0].GetProperty("isTrue").GetBoolean());

        // What nobody has signed proves nothing, and what is not here cannot be judged.
        var forged = await alice.HhsAsync("claim", "diary", "--check", alice.Write("forged.json", own.Replace("\"entries\":4", "\"entries\":5", StringComparison.Ordinal)));
        Assert.Equal(2, forged.Code);
        Assert.Contains("the snapshot proves nothing", forged.Errors);
        string later = alice.Write("later.json", SignedSnapshot.Make(truth.Head with { Tips = Hhs.Model.Dag.Position.Of(ContentHash.Of("not here"u8)) }, liar).ToLiteral().ToString());
        Assert.Equal(3, (await alice.HhsAsync("claim", "diary", "--check", later)).Code);
        Assert.Equal(2, (await alice.HhsAsync("claim", "diary", "--check", alice.Write("none.json", "{}"))).Code);
        Assert.Equal(2, (await alice.HhsAsync("claim", await alice.CreateSetAsync("s"), "--check", file)).Code);
    }
}
