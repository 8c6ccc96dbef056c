using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Space;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>The command of a modified client, which writes a transaction without asking the rules first.</summary>
internal sealed record Cheat(Transaction Transaction) : IObjectCommand
{
    public static async Task<ContentHash> WriteAsync<T>(IRuledSpace<T> space, Action<T, Transaction> build) where T : class
    {
        var transaction = new Transaction();
        build(await space.MembersAsync(), transaction);
        return await (await space.SpaceAsync()).Object.ApplyAsync(new Cheat(transaction));
    }

    public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
    {
        why = default;
        return new SpaceMessages.Transact(Transaction.Requirements, Transaction.Operations, OnConflict.Review).PayloadFor((ReplicatedSpace)target, at);
    }
}
