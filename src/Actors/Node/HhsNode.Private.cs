using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Node;

// Private objects, and the person to whom this device belongs. Nobody else can make the same object, so there is no seed. Source: docs/protocol/private.md.
public sealed partial class HhsNode
{
    /// <summary>Creates an object of any type from its create payload that only its members read: whom this device belongs to, and whom he lets in.</summary>
    /// <remarks><see cref="ObjectHandle.AddMemberAsync"/> lets in others. Peers can store the object and pass it on, and open nothing.</remarks>
    /// <param name="createPayload">What it is for its members.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Objects of the type cannot be private: spaces, capability objects, those of the TypeScript original.</exception>
    public Task<ObjectHandle> CreatePrivateAsync(Literal.Map createPayload, CancellationToken cancel = default) =>
        CreateAsync(new ObjectsProtocol.Create(createPayload) { IsPrivate = true }, cancel);

    /// <summary>Creates a set of values that only its members read.</summary>
    public async Task<SetHandle> CreatePrivateSetAsync(CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(SetPayloads.Create(new SetOptions { Seed = NewSeed() }, forOriginals: false), cancel).ConfigureAwait(false));

    /// <summary>Creates a counter that only its members read.</summary>
    /// <param name="initial">What it begins at.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<CounterHandle> CreatePrivateCounterAsync(long initial = 0, CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(CounterPayloads.Create(NewSeed(), initial), cancel).ConfigureAwait(false));

    /// <summary>Creates a register that only its members read.</summary>
    /// <param name="initial">The value that it begins with; null for none.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<RegisterHandle> CreatePrivateRegisterAsync(Literal? initial = null, CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(RegisterPayloads.Create(NewSeed(), initial), cancel).ConfigureAwait(false));

    /// <summary>Creates a record that only its members read.</summary>
    /// <param name="initial">The fields that it begins with.</param>
    /// <param name="schema">What its fields may hold; null for anything.</param>
    /// <param name="isOpen">Whether fields that the schema does not name are allowed.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<RecordHandle> CreatePrivateRecordAsync(
        Literal.Map? initial = null, IReadOnlyDictionary<string, FieldRule>? schema = null, bool isOpen = false, CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(RecordPayloads.Create(NewSeed(), initial, schema, isOpen), cancel).ConfigureAwait(false));

    /// <summary>Creates a list that only its members read.</summary>
    public async Task<SequenceHandle> CreatePrivateSequenceAsync(CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(SequencePayloads.Create(NewSeed()), cancel).ConfigureAwait(false));

    /// <summary>Creates a text that only its members read.</summary>
    public async Task<TextHandle> CreatePrivateTextAsync(CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(TextPayloads.Create(NewSeed()), cancel).ConfigureAwait(false));

    /// <summary>Creates a log that only its members read.</summary>
    public async Task<LogHandle> CreatePrivateLogAsync(CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(LogPayloads.Create(NewSeed()), cancel).ConfigureAwait(false));

    /// <summary>Creates a grow-only set that only its members read.</summary>
    /// <param name="initial">The elements that it begins with; null for none.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<GrowSetHandle> CreatePrivateGrowSetAsync(IReadOnlyList<Literal>? initial = null, CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(GrowSetPayloads.Create(NewSeed(), [.. initial ?? []]), cancel).ConfigureAwait(false));

    /// <summary>Card of this device, by which others let it into their private objects: <see cref="ObjectHandle.AddMemberAsync"/> takes it.</summary>
    public Task<string> CardAsync(CancellationToken cancel = default) => OfPersonAsync(own => CardText.Write(own.Ensure().Card), cancel);

    /// <summary>The 24 words of the person to whom this device belongs: they alone bring back his private objects. Null once they were deleted here.</summary>
    /// <remarks>Show them to be written down, on paper, and then call <see cref="ForgetWordsAsync"/>: until then, whoever takes the device has them.</remarks>
    public Task<string?> WordsAsync(CancellationToken cancel = default) => OfPersonAsync(PersonWords.OfNew, cancel);

    /// <summary>Deletes the words here. Whoever has not written them down loses his private objects with his last device.</summary>
    public Task ForgetWordsAsync(CancellationToken cancel = default) => OfPersonAsync(own =>
    {
        own.Forget();
        return true;
    }, cancel);

    /// <summary>Has this device be that of the person with these 24 words, and brings back his private objects from its peers. Answers their ids.</summary>
    /// <remarks>
    /// They get the names that they have on his other devices. Each is looked for as long as <see cref="OpenAsync(ContentHash)"/> does it; for one that nobody
    /// shows, say it again. Into objects that come otherwise his other devices let this one.
    /// </remarks>
    /// <param name="words">The words.</param>
    /// <param name="cancel">Ends the wait between two objects.</param>
    /// <exception cref="HhsException">A word is mistyped, or the device has somebody else's objects, whose words would be lost.</exception>
    public Task<IReadOnlyList<ContentHash>> AddDeviceAsync(string words, CancellationToken cancel = default) =>
        OfHomeAsync(home => OwnDevices.DoneAsync(new OwnDevices(this, home).AddAsync(OwnDevices.Read(words)), cancel), cancel);

    /// <summary>Removes one of your devices, such as a lost one: it reads nothing that comes. Answers the ids of the objects that it is removed from.</summary>
    /// <remarks>
    /// Your other devices hear of it, and remove it from the objects that they have. Its invitations are closed.
    /// Its changes count only if this device has heard of them, so the call first waits until connected peers have said what is new.
    /// </remarks>
    /// <param name="words">Your recovery phrase.</param>
    /// <param name="device">The device's key id, as <see cref="DevicesAsync"/> answers it.</param>
    /// <param name="cancel">Ends it before anything is removed.</param>
    /// <exception cref="HhsException">A word is mistyped, the key is none of your devices, or the device still reads an object afterwards.</exception>
    public Task<IReadOnlyList<ContentHash>> RemoveDeviceAsync(string words, KeyId device, CancellationToken cancel = default) =>
        OfHomeAsync(home => new DeviceRemoval(this, home, OwnDevices.Read(words)).DoneAsync(device, cancel), cancel);

    /// <summary>Your devices, as this one has heard of them: this one first, removed ones last.</summary>
    public Task<IReadOnlyList<OwnDevice>> DevicesAsync(CancellationToken cancel = default) => OfHomeAsync(async home =>
    {
        await Keeper.CompleteAsync().ConfigureAwait(false);
        return await new OwnDevices(this, home).ListAsync().ConfigureAwait(false);
    }, cancel);

    /// <summary>Gives one of your devices a name. Only your devices see it.</summary>
    /// <param name="device">The device's key id.</param>
    /// <param name="name">1 to 47 characters.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The key is none of your devices, or another key has the name.</exception>
    public Task NameDeviceAsync(KeyId device, string name, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return OfHomeAsync(home => new OwnDevices(this, home).NameAsync(device, name), cancel);
    }

    /// <summary>A new recovery phrase, to be written down. Nothing changes until <see cref="UseNewWordsAsync"/> is given it.</summary>
    public Task<string> NewWordsAsync(CancellationToken cancel = default) => OfPersonAsync(_ => PersonWords.New(), cancel);

    /// <summary>Has a new recovery phrase open your private objects. Answers the state of each afterwards.</summary>
    /// <remarks>
    /// Call it with the same phrase on each of your devices, and again after a crash: it goes on where it stopped.
    /// The phrase is not kept, so have it typed back first.
    /// </remarks>
    /// <param name="words">The phrase that <see cref="NewWordsAsync"/> has answered.</param>
    /// <param name="move">
    /// False if the old phrase is lost: it still opens everything. True if somebody has seen it: your objects go on as copies under the same names.
    /// </param>
    /// <param name="members">The people to let into the copies. The old phrase can have let in anybody, so others stay out until you call it again.</param>
    /// <param name="cancel">Ends it between two objects.</param>
    /// <exception cref="HhsException">A word is mistyped, or the phrase is not new.</exception>
    public Task<IReadOnlyList<NewWordsOutcome>> UseNewWordsAsync(
        string words, bool move = false, IReadOnlyCollection<KeyId>? members = null, CancellationToken cancel = default) => OfHomeAsync(home =>
    {
        var change = new PhraseChange(this, home) { LetsIn = (member, _) => members?.Contains(member.Person) == true };
        return change.RunAsync(OwnDevices.Read(words), move, cancel);
    }, cancel);

    /// <summary>What would come of <see cref="UndoAsync"/>: who would read and write then, and whose contents would count. Changes nothing.</summary>
    /// <param name="id">The private object.</param>
    /// <param name="who">Key id of a person, or of one device of his.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The object is open, or somebody else's.</exception>
    public Task<MemberUndo> PreviewUndoAsync(ContentHash id, KeyId who, CancellationToken cancel = default) =>
        UndoingAsync(id, undoing => undoing.UndoAsync(undoing.Of(who), isMeant: false, cancel: cancel), cancel);

    /// <summary>Undoes what somebody has changed about the members of a private object, such as a thief: only its owners can.</summary>
    /// <remarks>He stays a member himself: <see cref="ObjectHandle.RemoveMemberAsync"/> and <see cref="RemoveDeviceAsync"/> send him away.</remarks>
    /// <param name="id">The private object.</param>
    /// <param name="who">Key id of a person, or of one device of his.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The object is open, or somebody else's.</exception>
    public Task<MemberUndo> UndoAsync(ContentHash id, KeyId who, CancellationToken cancel = default) =>
        UndoingAsync(id, undoing => undoing.UndoAsync(undoing.Of(who), isMeant: true, cancel: cancel), cancel);

    // A store can take its time to answer.
    private Task<T> OfPersonAsync<T>(Func<OwnPerson, T> ask, CancellationToken cancel)
    {
        ThrowIfStopped();
        return Task.Run(() => ask(new(Journal, _ready.Identity)), cancel);
    }

    private Task<T> OfHomeAsync<T>(Func<PersonHome, Task<T>> work, CancellationToken cancel)
    {
        ThrowIfStopped();
        return Task.Run(() => work(Keeper.Home), cancel);
    }
}
