using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Keeps the server's own handles of one name working when the name gets a new object, on this instance or on another.</summary>
/// <remarks>
/// <para>
/// The handles send their requests through this class. If a request meets a frozen or dropped object, the router opens the name again,
/// which waits for the pending step, and repeats the request. Such a request was not carried out, so no write counts twice.
/// </para>
/// <para>All members are thread-safe. Writes keep the order of their calls. A running stream of changes ends with an error when its object is dropped.</para>
/// </remarks>
internal sealed class GenerationRouter : IObjectHost
{
    private readonly HhsNode _node;
    private readonly NameBinding _direct;
    private readonly Func<Task> _reopen;
    private readonly ConcurrentDictionary<ContentHash, bool> _frozen = [];   // The name's former objects. The values are unused.
    private readonly Lock _bindingLock = new();
    private readonly Lock _writeLock = new();
    private ContentHash _writeTarget;
    private Task _writesSent = Task.CompletedTask;
    private Task _writesEnded = Task.CompletedTask;

    /// <param name="node">The node.</param>
    /// <param name="direct">The node's own binding of the name.</param>
    /// <param name="reopen">Opens the name again, which updates that binding.</param>
    public GenerationRouter(HhsNode node, NameBinding direct, Func<Task> reopen)
    {
        (_node, _direct, _reopen) = (node, direct, reopen);
        Binding = new(Routed(direct.Current.Object));
        FollowName();
    }

    /// <summary>The binding whose handles use this router.</summary>
    public NameBinding Binding { get; }

    public IObjectHost Runtime => _node.Runtime.Client;

    public Func<ContentHash, KeyId, string?> UserIdOf => (id, key) => Runtime.UserIdOf?.Invoke(TargetOf(id), key);

    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default)
    {
        if (message is not (ObjectProtocol.Apply or ObjectProtocol.ApplyAll)) return SendAsync<T>(TargetOf(id), message, Task.CompletedTask, cancel);
        lock (_writeLock)
        {
            // The first write to a new object waits for all writes to the former one, because they may have to be repeated.
            var target = TargetOf(id);
            var sent = SendInTurnAsync(target == _writeTarget ? _writesSent : _writesEnded, _writesEnded);
            var write = sent.Unwrap();
            (_writeTarget, _writesSent, _writesEnded) = (target, sent, BothEndedAsync(_writesEnded, write));
            return write;

            async Task<Task<T>> SendInTurnAsync(Task turn, Task earlierWrites)
            {
                await turn.ConfigureAwait(false);
                return SendAsync<T>(target, message, earlierWrites, cancel);
            }
        }
    }

    public async Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel)
    {
        try
        {
            return await new ObjectHandle(this, id).StatusAsync(cancel).ConfigureAwait(false);
        }
        catch (HhsException)
        {
            return await Runtime.WhenHereAsync(TargetOf(id), cancel).ConfigureAwait(false);
        }
    }

    public async IAsyncEnumerable<object> ChangesAsync(
        ContentHash id, IObjectDelta delta, IObjectQuery? first, [EnumeratorCancellation] CancellationToken cancel)
    {
        var target = TargetOf(id);
        if (FrozenObjects.Contains(_node.Journal, target)) target = await ReplacementOfAsync(target, cancel).ConfigureAwait(false);
        await foreach (object change in Runtime.ChangesAsync(target, delta, first, cancel).ConfigureAwait(false)) yield return change;
    }

    // The following members only pass their calls on.

    public IOwnNotes Notes => Runtime.Notes;

    public TimeProvider Time => Runtime.Time;

    public string? OwnName => Runtime.OwnName;

    public CancellationToken[] PresenceStopTokens => Runtime.PresenceStopTokens;

    public Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel) => Runtime.InviteAsync(TargetOf(id), link, cancel);

    public Task DeliverAsync(string invitation, CancellationToken cancel) => Runtime.DeliverAsync(invitation, cancel);

    public void RequirePresence() => Runtime.RequirePresence();

    public void Post(PresenceRequest request) => Runtime.Post(request);

    private async Task<T> SendAsync<T>(ContentHash target, object message, Task earlierWrites, CancellationToken cancel)
    {
        for (bool mayRepeat = true; ;)
        {
            try
            {
                return await Runtime.AskAsync<T>(target, message, cancel).ConfigureAwait(false);
            }
            catch (HhsException refused) when (mayRepeat && (refused is ObjectNotHereException || refused.Why == FrozenObjects.Refusal))
            {
                await earlierWrites.WaitAsync(cancel).ConfigureAwait(false);
                var next = await ReplacementOfAsync(target, cancel).ConfigureAwait(false);
                // An object that the app has dropped from the node is created again with the same id, which is worth one more attempt.
                (mayRepeat, target) = (next != target, next);
            }
        }
    }

    private async Task<ContentHash> ReplacementOfAsync(ContentHash id, CancellationToken cancel)
    {
        if (!_frozen.ContainsKey(id)) await _reopen().WaitAsync(cancel).ConfigureAwait(false);
        UpdateBinding();
        return TargetOf(id);
    }

    private ContentHash TargetOf(ContentHash id) => _frozen.ContainsKey(id) ? Binding.Current.Object.Id : id;

    private void FollowName()
    {
        _direct.Current.Left.Register(FollowName);
        UpdateBinding();
    }

    /// <summary>Points <see cref="Binding"/> at the object of the node's own binding.</summary>
    public void UpdateBinding()
    {
        lock (_bindingLock)
        {
            var (former, next) = (Binding.Current.Object.Id, _direct.Current.Object);
            if (former == next.Id) return;
            if (FrozenObjects.Contains(_node.Journal, former))
            {
                // Streams must not go on in the new object, because they would miss the last removals in the former one.
                Binding.Redirect(Routed(next));
                _frozen[former] = true;
            }
            else _ = Binding.MoveToAsync(Routed(next));   // The app has joined another object under this name.
        }
    }

    private ObjectHandle Routed(ObjectHandle handle) => new(this, handle.Id) { TypeId = handle.TypeId, ExpectedTypeId = handle.ExpectedTypeId };

    private static async Task BothEndedAsync(Task earlier, Task write)
    {
        await earlier.ConfigureAwait(false);
        await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
