using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Replicas;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>Handles the calls of a page that only a group has. <see cref="GroupRuleCalls"/> has those of its rules.</summary>
internal static class GroupCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("group.named", OpenNamedAsync),
        Idempotent("group.readFinal", SpaceCalls.ReadFinalMapsAsync),
        Idempotent("group.status", async call => StatusToJson(await (await GetGroupAsync(call).ConfigureAwait(false)).StatusAsync().ConfigureAwait(false))),
        Idempotent("group.roster", RosterAsync),
        Idempotent("group.isSubmitted", async call => await call.AskAsync<bool>(call.Submission).ConfigureAwait(false)),
        Once("group.setRight", SetRightAsync),
        Once("group.remove", RemoveAsync),
        Idempotent("group.forget", ForgetAsync),
        Once("group.takeOver", TakeOverAsync),
        Once("group.endDoubts", call => ChangeAsync(call, (group, cancel) => GroupTakeover.EndDoubtsAsync(group, call.Texts("doubts"), cancel))),
        Once("group.reload", call => ChangeAsync(call, (group, cancel) => GroupTakeover.LoadNewestBaseAsync(group, call.Flag("lose"), cancel))),
        Once("group.resume", call => ChangeAsync(call, (group, cancel) => new GroupHandle(group).ResumeAsync(cancel))),
        Idempotent("group.raiseFormat", call =>
            ChangeAsync(call, (group, cancel) => new GroupHandle(group).RaiseFormatAsync(call.TextOrNull("words"), cancel))),
        Idempotent("group.upgrade", UpgradeAsync),
        Once("group.copy", CopyAsync),
        Idempotent("group.push", SetPushAsync),
    ];

    /// <summary>Describes a group for a page, even if it has not arrived yet.</summary>
    public static async Task<Literal> DescribeAsync(ObjectHandle group, string? name) => Literal.Map.Of(
        ("id", CallResults.Of(group.Id)), ("type", "group"), ("name", CallResults.OrNull(name)),
        ("me", await new GroupHandle(group.RootHandle).MeAsync().ConfigureAwait(false)));

    /// <summary>Describes an object that may be a group.</summary>
    public static async Task<Literal> DescribeAnyAsync(CallArguments call, ObjectHandle found, string? name = null) =>
        found.TypeId == GroupSpace.Id || await GroupWait.IsKnownGroupAsync(found, default).ConfigureAwait(false)
            ? await DescribeAsync(found, name).ConfigureAwait(false)
            : call.Describe(found, name);

    /// <summary>Returns the messages for a listener to a group's status. It needs no access, so that a removed member gets them too.</summary>
    public static async IAsyncEnumerable<Literal> StatusesAsync(CallArguments call, [EnumeratorCancellation] CancellationToken cancel)
    {
        var group = await GetGroupAsync(call).ConfigureAwait(false);
        await foreach (var status in group.WatchStatus(cancel).ConfigureAwait(false)) yield return Literal.Map.Of(("status", StatusToJson(status)));
    }

    private static async Task<GroupHandle> GetGroupAsync(CallArguments call) => new(await call.GetObjectAsync().ConfigureAwait(false));

    private static async Task<Literal> OpenNamedAsync(CallArguments call)
    {
        var groups = new DeviceGroups(call.Peer.Device);
        var (name, rules, sealer) = (call.Text("name"), call.TextOrNull("rules"), call.TextOrNull("sealer"));
        var opening = call.TextOrNull("invitation") is { Length: > 0 } invitation ? groups.JoinAsync(name, invitation)
            : rules is null ? groups.OpenAsync(name)
            : groups.FoundOrOpenAsync(name, rules, sealer);
        var group = await opening.ConfigureAwait(false);
        if (rules is not null) await WarnIfRulesDifferAsync(group, name, rules).ConfigureAwait(false);
        return await DescribeAsync(group, name).ConfigureAwait(false);
    }

    private static async Task WarnIfRulesDifferAsync(ObjectHandle group, string name, string rules)
    {
        string? stored = await CollectionObject.OrDefaultAsync(group.AskAsync<string>(new RuleMessages.GetRules())).ConfigureAwait(false);
        if (stored is null || stored == rules || RuleCalls.AreSameJson(RuleCalls.ReadRules(rules).Text, stored)) return;
        group.Host.Warn($"the page's rules differ from those of the group '{name}', which count. To change them, call setRules");
    }

    private static async Task<Literal> RosterAsync(CallArguments call)
    {
        var group = await call.GetObjectAsync().ConfigureAwait(false);
        var (people, invitations) = await group.AskAsync<GroupRoster>(new GroupMessages.GetRoster()).ConfigureAwait(false);
        return Literal.Map.Of(("people", CallResults.List(people.Select(PersonToJson))), ("invitations", CallResults.List(invitations.Select(LinkToJson))));

        static Literal PersonToJson(GroupRoster.Person person) =>
            Literal.Map.Of(("person", person.Id), ("joinedAt", TimeToJson(person.JoinedAt)), ("invitations", CallResults.Texts(person.Invitations)));

        static Literal LinkToJson(GroupRoster.Invitation link) => Literal.Map.Of(
            ("link", link.Link), ("openedBy", link.OpenedBy), ("used", link.Used), ("expiresAt", TimeToJson(link.ExpiresAt)), ("state", link.State));

        static Literal TimeToJson(long seconds) => seconds == 0 ? CallResults.Null : 1000.0 * seconds;
    }

    private static async Task<Literal> SetRightAsync(CallArguments call)
    {
        var right = call.Text("right") switch
        {
            "read" => MemberRight.Read,
            "write" => MemberRight.Write,
            "manage" => MemberRight.Manage,
            "own" => MemberRight.Own,
            _ => throw CallArguments.InvalidArgument("right", "is to be one of read, write, manage, own"),
        };
        var group = await GetGroupAsync(call).ConfigureAwait(false);
        return await CallResults.DoneAsync(group.SetRightAsync(call.Text("person"), right, call.TextOrNull("words"))).ConfigureAwait(false);
    }

    private static async Task<Literal> RemoveAsync(CallArguments call)
    {
        var group = await GetGroupAsync(call).ConfigureAwait(false);
        return await CallResults.DoneAsync(group.RemoveAsync(call.Text("person"), call.TextOrNull("words"))).ConfigureAwait(false);
    }

    private static async Task<Literal> ForgetAsync(CallArguments call)
    {
        var unreached = await GroupErasure.ForgetAsync(await call.GetObjectAsync().ConfigureAwait(false), default).ConfigureAwait(false);
        return CallResults.List(unreached.Select(sentence => (Literal)sentence));
    }

    private static Task<Literal> TakeOverAsync(CallArguments call) =>
        ChangeAsync(call, (group, cancel) => GroupTakeover.TakeOverAsync(group, call.TextOrNull("sealer"), call.TextOrNull("words"), cancel));

    private static async Task<Literal> ChangeAsync(CallArguments call, Func<ObjectHandle, CancellationToken, Task> change) =>
        await CallResults.DoneAsync(change(await call.GetObjectAsync().ConfigureAwait(false), default)).ConfigureAwait(false);

    private static async Task<Literal> UpgradeAsync(CallArguments call)
    {
        string name = call.Text("name");
        var group = await new DeviceGroups(call.Peer.Device).UpgradeAsync(name, call.TextOrNull("sealer")).ConfigureAwait(false);
        return await DescribeAsync(group, name).ConfigureAwait(false);
    }

    private static async Task<Literal> CopyAsync(CallArguments call)
    {
        string name = call.Text("newName");
        var group = await new DeviceGroups(call.Peer.Device).CopyAsync(call.Text("name"), name, call.TextOrNull("sealer")).ConfigureAwait(false);
        return await DescribeAsync(group, name).ConfigureAwait(false);
    }

    private static async Task<Literal> SetPushAsync(CallArguments call)
    {
        var subscription = call.TextOrNull("endpoint") is { } endpoint
            ? new PushSubscription(endpoint, Key("browserKey"), Key("secret"), Key("relayKey"))
            : null;
        if (subscription is { IsWellFormed: false }) throw CallArguments.InvalidArgument("endpoint", "and its keys are to be a push subscription");
        var group = await call.GetObjectAsync().ConfigureAwait(false);
        var status = await group.AskAsync<GroupMessages.PushStatus>(new GroupMessages.SetPush(subscription, call.Flag("isVisible"))).ConfigureAwait(false);
        return Literal.Map.Of(("state", status.State), ("key", Convert.ToBase64String(status.Key)));

        byte[] Key(string name) => call.Text(name) is var text && System.Buffers.Text.Base64.IsValid(text) ? Convert.FromBase64String(text) : [];
    }

    private static Literal StatusToJson(GroupStatus status) => Literal.Map.Of(
        ("access", NameOf(status.Access)), ("sealer", status.Sealer), ("isSealer", status.IsSealer), ("isReady", status.IsReady),
        ("unsent", status.Unsent), ("unsealed", status.Unsealed), ("format", status.Format),
        ("troubles", CallResults.List(status.Troubles.Select(TroubleToJson))));

    private static Literal TroubleToJson(GroupTrouble trouble) => Literal.Map.Of(
        ("kind", NameOf(trouble.Kind)), ("text", trouble.Text), ("people", CallResults.List(trouble.People.Select(person => (Literal)person))),
        ("doubts", CallResults.Texts(trouble.Doubts)));

    private static string NameOf(Enum value)
    {
        string name = value.ToString();
        return char.ToLowerInvariant(name[0]) + name[1..];
    }
}
