using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Space;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for spaces: the objects in a space, transactions over those objects, and the outcome of each transaction.</summary>
internal static class SpaceCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Once("space.add", async call =>
        {
            if (call.Flag("private")) throw Call.Wrong("private", "is not supported for the members of a space");
            var member = await (await SpaceAsync(call).ConfigureAwait(false)).AddMemberAsync(call.Text("name"), NewObjects.Create(call)).ConfigureAwait(false);
            return Told.Of(member.Id);
        }),
        Idempotent("space.all", async call => Snapshot(call, await (await SpaceAsync(call).ConfigureAwait(false)).ReadAtAsync(call.At).ConfigureAwait(false))),
        Once("space.transact", TransactAsync),
        Idempotent("space.review", async call =>
        {
            var space = await SpaceAsync(call).ConfigureAwait(false);
            var members = await space.MembersAsync().ConfigureAwait(false);
            var toReview = await space.ReviewAsync(call.Number("skip", 0), call.Number("most", 100)).ConfigureAwait(false);
            return Told.List(toReview.Select(told => Account(told, members)));
        }),
        Idempotent("space.explain", async call =>
        {
            var space = await SpaceAsync(call).ConfigureAwait(false);
            return Account(await space.ExplainAsync(call.Id("entry")).ConfigureAwait(false), await space.MembersAsync().ConfigureAwait(false));
        }),
        Once("space.retry", call => WriteAsync(call, space => space.RetryAsync(call.Id("entry")))),
        Once("space.dismiss", call => WriteAsync(call, space => space.DismissAsync(call.Id("entry")))),
        Once("space.seal", call => WriteAsync(call, space => space.SealAsync())),
    ];

    private static async Task<SpaceHandle> SpaceAsync(Call call) => new(await call.ObjectAsync().ConfigureAwait(false), null);

    private static async Task<Literal> WriteAsync(Call call, Func<SpaceHandle, Task<ContentHash>> write)
    {
        var space = await SpaceAsync(call).ConfigureAwait(false);
        return await Told.EntryAsync(write(space)).ConfigureAwait(false);
    }

    // Each item of 'require' is [member, condition, argument], and each item of 'do' is [member, operation, ...]. Source: docs/protocol/types.md.
    private static async Task<Literal> TransactAsync(Call call)
    {
        var space = await SpaceAsync(call).ConfigureAwait(false);
        var members = await space.MembersAsync().ConfigureAwait(false);
        var transaction = new Transaction();
        if (call.Has("require"))
        {
            foreach (var literal in call.List("require"))
            {
                if (literal is not Literal.Array { Items: [Literal.String member, Literal.String kind, .. var rest] })
                    throw Call.Wrong("require", "is to hold arrays of a member, a condition and its argument");
                transaction.Require(Requirement.On(Find(members, member.Value).Id, kind.Value, rest.Length > 0 ? rest[0] : true));
            }
        }
        foreach (var literal in call.List("do"))
        {
            bool isDone = literal is Literal.Array { Items: [Literal.String member, Literal.String what, .. var rest] }
                && TryDo(call, transaction, Find(members, member.Value), what.Value, rest.ToArray());
            if (isDone) continue;
            throw Call.Wrong("do", $"is to hold arrays of a member, an operation of its type and the arguments, not {Reject.Excerpt(literal.ToString())}");
        }
        var outcome = await space.TransactAsync(transaction, call.Flag("review") ? OnConflict.Review : OnConflict.Void).ConfigureAwait(false);
        return Account(outcome.Account, members);
    }

    private static SpaceMember Find(IReadOnlyList<SpaceMember> members, string name) =>
        members.Where(member => member.Name == name || member.Id.ToString() == name).ToArray() is [var only]
            ? only
            : throw Call.Wrong("member", $"'{Reject.Excerpt(name)}' is not the name of one member");

    private static bool TryDo(Call call, Transaction transaction, SpaceMember member, string what, Literal[] with) =>
        call.Peer.Types.Describe(member.TypeId)?.Operation(what) is { } operation
            && operation.Fits(with)
            && transaction.Do(member, operation, with) is not null;

    private static Literal Snapshot(Call call, SpaceSnapshot snapshot) => Literal.Map.Of(
        ("version", Told.Version(snapshot.Version)), ("open", snapshot.OpenCount),
        ("members", Told.List(snapshot.Members.Select(member => (Literal)Literal.Map.Of(
            ("id", Told.Of(member.Id)), ("name", member.Name), ("type", call.NameOf(member.TypeId)), ("value", Told.OrNothing(snapshot.ValueOf(member))))))));

    private static Literal Account(Explanation told, IReadOnlyList<SpaceMember> members) => Literal.Map.Of(
        ("entry", Told.Of(told.Entry)),
        ("action", told.Action),
        ("author", told.Author),
        ("fate", told.Verdict.Fate.ToString().ToLowerInvariant()),
        ("isFinal", told.IsFinal),
        ("reason", SpaceText.Reason(told, id => members.FirstOrDefault(member => member.Id.ToString() == id)?.Name ?? id)),
        ("winners", Told.List(told.Winners.First.Select(Told.Of))),
        ("operations", Told.List(told.Operations.Select(one => (Literal)SpaceText.Operation(one.Member.Name, one.Payload)))));
}
