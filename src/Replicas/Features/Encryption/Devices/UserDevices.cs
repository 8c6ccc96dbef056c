using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>Your devices, and the recovery phrase that adds and removes them.</summary>
/// <remarks>Source: docs/peer-to-peer/recovery.md.</remarks>
public sealed class UserDevices
{
    private readonly Func<CancellationToken, Task<(IPersonHost Host, PrivateIndexSync Index)>> _openHost;
    private readonly CallScope _scope = CallScope.Direct;

    internal UserDevices(IPersonHost host, PrivateIndexSync index, Action throwIfStopped) => _openHost = _ =>
    {
        throwIfStopped();
        return Task.FromResult((host, index));
    };

    /// <summary>Creates an instance for a host whose store may still be opening.</summary>
    internal UserDevices(Func<CancellationToken, Task<(IPersonHost, PrivateIndexSync)>> openHost, CallScope scope) => (_openHost, _scope) = (openHost, scope);

    /// <summary>
    /// Returns this device's card, a text with its public keys and the proof that it is yours.
    /// Other people pass the card to <see cref="ObjectHandle.AddMemberAsync"/> to add the device to their private objects.
    /// </summary>
    public Task<string> CardAsync(CancellationToken cancel = default) => WithPersonAsync(own => CardText.Write(own.GetOrCreate().Card), cancel);

    /// <summary>Returns your id. It is your <see cref="ObjectMember.Person"/> in every private object, and the same on all your devices.</summary>
    /// <remarks>It belongs to your recovery phrase, so it changes when this device gets another phrase.</remarks>
    public Task<KeyId> PersonIdAsync(CancellationToken cancel = default) => WithPersonAsync(own => own.GetOrCreate().Card.Person.KeyId, cancel);

    /// <summary>Returns the text that another person passes to <see cref="PrivateMembers.CreateAsync"/> to make you an owner of a new object.</summary>
    public Task<string> OwnerCardAsync(CancellationToken cancel = default) => WithPersonAsync(own => OwnerCard.Of(own).Write(), cancel);

    /// <summary>
    /// Returns your 24-word recovery phrase, which alone can recover your private objects. Returns null once the phrase was deleted from this device.
    /// </summary>
    /// <remarks>
    /// Ask the user to write the phrase on paper, and then call <see cref="ForgetWordsAsync"/>. Until then, anybody who steals the device gets the phrase.
    /// </remarks>
    public Task<string?> WordsAsync(CancellationToken cancel = default) => WithPersonAsync(RecoveryPhraseWords.OfDevice, cancel);

    /// <summary>Deletes the recovery phrase from this device. If you have not written it down, losing your last device loses your private objects.</summary>
    /// <remarks>Until then, a node without a data folder has the whole phrase in its database. Your own <c>IJournal</c> must erase the deleted bytes.</remarks>
    public Task ForgetWordsAsync(CancellationToken cancel = default) => WithPersonAsync(own =>
    {
        own.ErasePhrase();
        return true;
    }, cancel);

    /// <summary>Adds this device to your devices with your recovery phrase, and recovers your private objects from its peers. Returns their ids.</summary>
    /// <remarks>
    /// The objects get the names that they have on your other devices. If no peer delivered an object within the fetch timeout, call this method again.
    /// Your other devices add this device to objects that are created later.
    /// A named private object that was never written or shared is replaced by the object of that name from your other devices.
    /// Maps, lists and logs that are open switch to the replacement.
    /// If those devices have no such name, or no peer answers, the replacement is a new, empty object that the phrase can recover.
    /// Items that are added during the call are copied to the replacement, and also stay in <c>NAME-old</c>.
    /// A group that this device has founded, and that the user has not used, is replaced too. Open its name again afterwards.
    /// An object that you joined while your phrase was not on the device becomes readable when another member's device is online.
    /// </remarks>
    /// <param name="words">Your recovery phrase.</param>
    /// <param name="cancel">Cancels the operation between two objects.</param>
    /// <exception cref="HhsException">A word is mistyped, or the device has objects of another recovery phrase that would be lost.</exception>
    public Task<IReadOnlyList<ContentHash>> AddAsync(string words, CancellationToken cancel = default) =>
        WithHostAsync((host, index) => OwnDevices.SucceededIdsAsync(new OwnDevices(host, index.Home).AddAsync(OwnDevices.ParsePhrase(words)), cancel), cancel);

    /// <summary>
    /// Revokes one of your devices, such as a lost one, so that it cannot read future changes. Returns the ids of the objects that it was removed from.
    /// </summary>
    /// <remarks>
    /// Your other devices receive the revocation, and apply it to the objects that they have. The revoked device's invitations are closed.
    /// Its changes count only if this device has already received them, so the call first syncs with the connected peers.
    /// If a group's sealer is away, the call throws and names the group, and the removal stays queued.
    /// </remarks>
    /// <param name="words">Your recovery phrase.</param>
    /// <param name="device">The device's key id, from <see cref="ListAsync"/>.</param>
    /// <param name="cancel">Cancels the operation before anything is revoked.</param>
    /// <exception cref="HhsException">A word is mistyped, the key is not one of your devices, or the device can still read an object afterwards.</exception>
    public Task<IReadOnlyList<ContentHash>> RemoveAsync(string words, KeyId device, CancellationToken cancel = default) =>
        WithHostAsync((host, index) => new DeviceRemoval(host, index.Home, OwnDevices.ParsePhrase(words)).RunOrThrowAsync(device, cancel), cancel);

    /// <summary>Returns your devices, as far as this device knows them. This device comes first, and revoked devices come last.</summary>
    public Task<IReadOnlyList<OwnDevice>> ListAsync(CancellationToken cancel = default) => WithHostAsync(async (host, index) =>
    {
        await index.UpdateAsync().ConfigureAwait(false);
        return await new OwnDevices(host, index.Home).ListAsync().ConfigureAwait(false);
    }, cancel);

    /// <summary>Gives one of your devices a name that only your devices see.</summary>
    /// <param name="device">The device's key id.</param>
    /// <param name="name">The name, with 1 to 47 characters.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The key is not one of your devices, or another key has the name.</exception>
    public Task NameAsync(KeyId device, string name, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return WithHostAsync((host, index) => new OwnDevices(host, index.Home).NameAsync(device, name), cancel);
    }

    /// <summary>Generates a new recovery phrase for the user to write down. Nothing changes until you pass it to <see cref="UseNewWordsAsync"/>.</summary>
    public Task<string> NewWordsAsync(CancellationToken cancel = default) => WithPersonAsync(_ => RecoveryPhraseWords.New(), cancel);

    /// <summary>Gives a new recovery phrase access to your private objects. Returns the resulting state of each object.</summary>
    /// <remarks>
    /// Call this method with the same phrase on each of your devices. After a crash, call it again to resume.
    /// The new phrase is not stored, so first have the user type it in to confirm it.
    /// </remarks>
    /// <param name="words">The phrase that <see cref="NewWordsAsync"/> returned.</param>
    /// <param name="move">
    /// Pass true if somebody has seen the old phrase. Your objects are then replaced by copies with the same names.
    /// Pass false if you only lost the old phrase. That phrase can then still decrypt everything.
    /// </param>
    /// <param name="members">
    /// The members to add to the copies. All other members are left out, because a thief may have added them.
    /// To add more members later, call this method again.
    /// </param>
    /// <param name="cancel">Cancels the operation between two objects.</param>
    /// <exception cref="HhsException">A word is mistyped, or the phrase is not new.</exception>
    public Task<IReadOnlyList<NewWordsOutcome>> UseNewWordsAsync(
        string words, bool move = false, IReadOnlyCollection<KeyId>? members = null, CancellationToken cancel = default) => WithHostAsync((host, index) =>
    {
        var change = new PhraseChange(host, index.Home) { ShouldAddMember = (member, _) => members?.Contains(member.Person) == true };
        return change.RunAsync(OwnDevices.ParsePhrase(words), move, cancel);
    }, cancel);

    private Task<T> WithPersonAsync<T>(Func<DeviceUser, T> work, CancellationToken cancel) =>
        WithHostAsync((host, _) => Task.FromResult(work(new(host.Journal, host.Identity))), cancel);

    // Runs on the thread pool, because reading the store may block.
    private Task<T> WithHostAsync<T>(Func<IPersonHost, PrivateIndexSync, Task<T>> work, CancellationToken cancel) => _scope.RunAsync(stop =>
    {
        var opening = _openHost(stop);
        return Task.Run(async () =>
        {
            var (host, index) = await opening.ConfigureAwait(false);
            return await work(host, index).ConfigureAwait(false);
        }, stop);
    }, cancel);
}
