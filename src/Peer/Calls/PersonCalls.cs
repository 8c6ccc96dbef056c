using Hhs.Actors.Node;
using Hhs.Actors.Private;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for the user who owns this store: the recovery phrase and the user's devices.</summary>
internal static class PersonCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("person.card", call => Task.FromResult<Literal>(CardText.Write(Person(call).Ensure().Card))),
        Idempotent("person.words", call => Task.FromResult(Told.OrNothing(PersonWords.OfNew(Person(call))))),
        Idempotent("person.forget", call =>
        {
            Person(call).Forget();
            return Task.FromResult(Told.Nothing);
        }),
        Idempotent("person.addDevice", async call =>
            Told.List((await OwnDevices.DoneAsync(Devices(call).AddAsync(Words(call))).ConfigureAwait(false)).Select(Told.Of))),
        Once("person.removeDevice", async call =>
        {
            var removal = new DeviceRemoval(call.Peer, call.Peer.Keeper.Home, Words(call));
            return Told.List((await removal.DoneAsync(call.Key("key")).ConfigureAwait(false)).Select(Told.Of));
        }),
        Idempotent("person.devices", async call => Told.List((await Devices(call).ListAsync().ConfigureAwait(false)).Select(Device))),
        Idempotent("person.nameDevice", async call =>
        {
            await Devices(call).NameAsync(call.Key("key"), call.Text("name")).ConfigureAwait(false);
            return Told.Nothing;
        }),
        Once("person.name", call => Told.DoneAsync(call.Peer.Owed.Notes.NameAsync(call.Key("key"), call.Text("name")))),
        Idempotent("person.newWords", _ => Task.FromResult<Literal>(PersonWords.New())),
        Idempotent("person.useNewWords", async call =>
        {
            var members = call.Has("members") ? call.Keys("members") : [];
            var change = new PhraseChange(call.Peer, call.Peer.Keeper.Home) { LetsIn = (member, _) => members.Contains(member.Person) };
            return Told.List((await change.RunAsync(Words(call), call.Flag("move")).ConfigureAwait(false)).Select(Outcome));
        }),
    ];

    private static Literal Device(OwnDevice one) =>
        Literal.Map.Of(("key", one.Key.ToString()), ("name", Told.OrNothing(one.Name)), ("isThis", one.IsThis), ("isRemoved", one.IsRemoved));

    private static Literal Outcome(NewWordsOutcome one) => Literal.Map.Of(
        ("id", Told.Of(one.Id)), ("name", Told.OrNothing(one.Name)), ("newWordsOpen", one.NewWordsOpen), ("oldWordsOpen", one.OldWordsOpen),
        ("movedTo", Told.OrNothing(one.MovedTo?.ToString())), ("leftOut", Told.Texts(one.LeftOut.Select(person => person.ToString()))),
        ("lateChanges", one.LateChanges), ("problem", Told.OrNothing(one.Problem)));

    private static SecretKey Words(Call call) => OwnDevices.Read(call.Text("words"));

    private static OwnPerson Person(Call call) => new(call.Peer.Journal, call.Peer.Identity);

    private static OwnDevices Devices(Call call) => new(call.Peer, call.Peer.Keeper.Home);
}
