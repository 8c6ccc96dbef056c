using Hhs.Actors.Private;
using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>Your devices, and the recovery phrase that adds and removes them.</summary>
/// <remarks>Source: docs/recovery.md.</remarks>
public sealed class UserDevices
{
    private readonly IPersonHost _host;
    private readonly PrivateIndexSync _index;
    private readonly Action _throwIfStopped;

    internal UserDevices(IPersonHost host, PrivateIndexSync index, Action throwIfStopped) => (_host, _index, _throwIfStopped) = (host, index, throwIfStopped);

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

    /// <summary>Makes this device one of yours by your 24 words, and brings back your private objects from its peers. Answers their ids.</summary>
    /// <remarks>
    /// The objects get the names that they have on your other devices. Call it again for one that no peer has shown within the fetch timeout.
    /// Your other devices let this one into objects that come later.
    /// A named private object that was never written or shared gives its name to the one of your other devices. Open maps, lists and logs follow.
    /// </remarks>
    /// <param name="words">The words.</param>
    /// <param name="cancel">Ends the wait between two objects.</param>
    /// <exception cref="HhsException">A word is mistyped, or the device has somebody else's objects, whose words would be lost.</exception>
    public Task<IReadOnlyList<ContentHash>> AddAsync(string words, CancellationToken cancel = default) =>
        OfHomeAsync(home => OwnDevices.DoneAsync(new OwnDevices(_host, home).AddAsync(OwnDevices.Read(words)), cancel), cancel);

    /// <summary>Removes one of your devices, such as a lost one: it reads nothing that comes. Answers the ids of the objects that it is removed from.</summary>
    /// <remarks>
    /// Your other devices hear of it, and remove it from the objects that they have. Its invitations are closed.
    /// Its changes count only if this device has heard of them, so the call first waits until connected peers have said what is new.
    /// </remarks>
    /// <param name="words">Your recovery phrase.</param>
    /// <param name="device">The device's key id, as <see cref="ListAsync"/> answers it.</param>
    /// <param name="cancel">Ends it before anything is removed.</param>
    /// <exception cref="HhsException">A word is mistyped, the key is none of your devices, or the device still reads an object afterwards.</exception>
    public Task<IReadOnlyList<ContentHash>> RemoveAsync(string words, KeyId device, CancellationToken cancel = default) =>
        OfHomeAsync(home => new DeviceRemoval(_host, home, OwnDevices.Read(words)).DoneAsync(device, cancel), cancel);

    /// <summary>Your devices, as this one has heard of them: this one first, removed ones last.</summary>
    public Task<IReadOnlyList<OwnDevice>> ListAsync(CancellationToken cancel = default) => OfHomeAsync(async home =>
    {
        await _index.CompleteAsync().ConfigureAwait(false);
        return await new OwnDevices(_host, home).ListAsync().ConfigureAwait(false);
    }, cancel);

    /// <summary>Gives one of your devices a name. Only your devices see it.</summary>
    /// <param name="device">The device's key id.</param>
    /// <param name="name">1 to 47 characters.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The key is none of your devices, or another key has the name.</exception>
    public Task NameAsync(KeyId device, string name, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return OfHomeAsync(home => new OwnDevices(_host, home).NameAsync(device, name), cancel);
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
        var change = new PhraseChange(_host, home) { LetsIn = (member, _) => members?.Contains(member.Person) == true };
        return change.RunAsync(OwnDevices.Read(words), move, cancel);
    }, cancel);

    // A store can take its time to answer.
    private Task<T> OfPersonAsync<T>(Func<OwnPerson, T> ask, CancellationToken cancel)
    {
        _throwIfStopped();
        return Task.Run(() => ask(new(_host.Journal, _host.Identity)), cancel);
    }

    private Task<T> OfHomeAsync<T>(Func<PersonHome, Task<T>> work, CancellationToken cancel)
    {
        _throwIfStopped();
        return Task.Run(() => work(_index.Home), cancel);
    }
}
