using Hhs.Actors.Node;
using Hhs.Replicas;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>Handles the calls that a web page makes to manage the user's recovery phrase and devices.</summary>
internal static class PersonCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("person.card", call => Task.FromResult<Literal>(CardText.Write(Person(call).GetOrCreate().Card))),
        Idempotent("person.id", call => Task.FromResult<Literal>(Person(call).GetOrCreate().Card.Person.KeyId.ToString())),
        Idempotent("person.ownerCard", call => Task.FromResult<Literal>(OwnerCard.Of(Person(call)).Write())),
        Idempotent("person.words", call => Task.FromResult(CallResults.OrNull(RecoveryPhraseWords.OfDevice(Person(call))))),
        Idempotent("person.forget", call =>
        {
            Person(call).ErasePhrase();
            return Task.FromResult(CallResults.Null);
        }),
        Idempotent("person.addDevice", async call =>
            CallResults.List((await OwnDevices.SucceededIdsAsync(Devices(call).AddAsync(ParseRecoveryPhrase(call))).ConfigureAwait(false))
                .Select(CallResults.Of))),
        Once("person.removeDevice", async call =>
        {
            var removal = new DeviceRemoval(call.Peer, call.Peer.PrivateIndex.Home, ParseRecoveryPhrase(call));
            return CallResults.List((await removal.RunOrThrowAsync(call.Key("key")).ConfigureAwait(false)).Select(CallResults.Of));
        }),
        Idempotent("person.devices", async call => CallResults.List((await Devices(call).ListAsync().ConfigureAwait(false)).Select(DeviceToJson))),
        Idempotent("person.nameDevice", async call =>
        {
            await Devices(call).NameAsync(call.Key("key"), call.Text("name")).ConfigureAwait(false);
            return CallResults.Null;
        }),
        Idempotent("person.noteUse", call => CallResults.DoneAsync(NoteUseAsync(call))),
        Once("person.name", call => CallResults.DoneAsync(call.Peer.KeyUpkeep.Notes.NameAsync(call.Key("key"), call.Text("name")))),
        Idempotent("person.newWords", _ => Task.FromResult<Literal>(RecoveryPhraseWords.New())),
        Idempotent("person.useNewWords", async call =>
        {
            var members = call.Has("members") ? call.Keys("members") : [];
            var change = new PhraseChange(call.Peer, call.Peer.PrivateIndex.Home) { ShouldAddMember = (member, _) => members.Contains(member.Person) };
            return CallResults.List((await change.RunAsync(ParseRecoveryPhrase(call), call.Flag("move")).ConfigureAwait(false)).Select(OutcomeToJson));
        }),
    ];

    private static Task NoteUseAsync(CallArguments call)
    {
        var use = new DeviceUse(call.Peer.Time.GetUtcNow().ToUnixTimeSeconds(), call.Flag("isSignOut"));
        return use.WriteAsync(call.Peer.PrivateIndex.Home, Person(call).GetOrCreate().Card.Device.KeyId);
    }

    private static Literal DeviceToJson(OwnDevice device) => Literal.Map.Of(
        ("key", device.Key.ToString()), ("name", CallResults.OrNull(device.Name)), ("isThis", device.IsThis), ("isRemoved", device.IsRemoved),
        ("usedAt", device.LastUse is { } use ? (Literal)(1000 * use.At) : CallResults.Null), ("isSignedOut", device.LastUse is { IsSignOut: true }));

    private static Literal OutcomeToJson(NewWordsOutcome outcome) => Literal.Map.Of(
        ("id", CallResults.Of(outcome.Id)), ("name", CallResults.OrNull(outcome.Name)),
        ("newWordsOpen", outcome.NewWordsOpen), ("oldWordsOpen", outcome.OldWordsOpen),
        ("movedTo", CallResults.OrNull(outcome.MovedTo?.ToString())), ("leftOut", CallResults.Texts(outcome.LeftOut.Select(person => person.ToString()))),
        ("lateChanges", outcome.LateChanges), ("problem", CallResults.OrNull(outcome.Problem)));

    private static SecretKey ParseRecoveryPhrase(CallArguments call) => OwnDevices.ParsePhrase(call.Text("words"));

    private static DeviceUser Person(CallArguments call) => new(call.Peer.Journal, call.Peer.Identity);

    private static OwnDevices Devices(CallArguments call) => new(call.Peer, call.Peer.PrivateIndex.Home);
}
