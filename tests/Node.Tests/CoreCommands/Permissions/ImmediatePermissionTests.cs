using static Hhs.Node.Tests.Commands.PrivateTests;
using static Hhs.Node.Tests.Commands.WrongKeyResultTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>The option <c>--now</c> of <c>hhs permissions grant</c> and <c>hhs permissions revoke</c>.</summary>
public sealed class ImmediatePermissionTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_manager_lets_a_newcomer_write_and_revokes_that_without_the_creator_and_without_advancing()
    {
        using DataFolder ann = new(), bob = new(), eve = new();
        string eves = await OfAsync(eve, "publicKey", "id");
        await Done(ann, "create", "caps", "team", "--cap", "admin", "--cap", "write=admin");
        await Done(ann, "permissions", "grant", "team", await OfAsync(bob, "publicKey", "id"), "admin", "--now");
        await Done(ann, "create", "counter", "votes", "--caps", "team", "--require", "all=write", "--ref-advance", "admin");
        await CarryAsync(ann, bob);

        await FailsAsync(bob, 1, "give the user's public key", "permissions", "grant", "team", await OfAsync(eve, "keyId", "id"), "write", "--now");
        await Done(bob, "permissions", "grant", "team", eves, "write", "--now");
        await CarryAsync(bob, eve);
        await Done(eve, "inc", "votes");

        Assert.Empty((await Done(bob, "permissions", "revoke", "team", eves, "write", "--now")).Errors);
        await CarryAsync(bob, eve);
        await FailsAsync(eve, 1, "does not have capability 'write'", "inc", "votes");
    }

    private static async Task CarryAsync(DataFolder from, DataFolder to)
    {
        string archive = Path.Combine(from.Path, "all.hhs");
        File.Delete(archive);
        await Done(from, "export", "team", "votes", "--archive", archive);
        await Done(to, "import", archive);
    }
}
