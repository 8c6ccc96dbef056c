using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Peer.Sessions;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The state of the login and of the socket to an app's server. It sends the device's login messages.</summary>
/// <remarks>Only the <see cref="LoginClient"/> changes the state. Use the class on the event loop.</remarks>
internal sealed class ServerLink(OpenObjects objects, Connections connections, Replayers replayers)
{
    private List<LoginMessage> _outbox = [];

    /// <summary>Raised after messages were sent, which the server may have to answer.</summary>
    public event Action? Sent;

    /// <summary>The user and the server to which this store belongs; null before the first login.</summary>
    public LoginMessage.Welcome? Owner { get; private set; } = ReadOwner(objects.Journal);

    /// <summary>The server's key. It is known as soon as the store has a collection with an id.</summary>
    public KeyId Server => Owner!.Server;

    /// <summary>The socket to the server. It is null until the server has confirmed that the logged-in user is the owner of this store.</summary>
    public LoginFrames? Socket { get; private set; }

    public bool IsConnected => Socket is not null;

    /// <summary>The last failure to connect or log in; null if there is none. Any thread may read it.</summary>
    public LoginFailure? Failure { get; private set; }

    /// <summary>Whether the server has revoked the login. It becomes false again when the server next answers a request to open a collection.</summary>
    public bool IsRevoked { get; private set; }

    /// <summary>The reason why the server refuses this device, which has synced with a copy of it. It outlasts the connection, unlike a failure.</summary>
    public string? AddressRefusal { get; private set; }

    /// <summary>The reason why no answer of the server can be expected now; null while connected or connecting.</summary>
    public string? WhyUnreachable => !connections.IsOnline ? "you are offline" : IsConnected ? null : Failure?.Why;

    /// <summary>Gives the store to the user and the server of a welcome, unless it has an owner.</summary>
    public void ClaimStore(LoginMessage.Welcome welcome)
    {
        if (Owner is not null) return;
        objects.Journal.PutSetting(OwnerKey, welcome.ToBytes());
        Owner = welcome;
    }

    public void OnFailure(SyncStatus status, string why) => Failure = new(status, why);

    public void OnLoginConfirmed() => Failure = null;

    public void OnConnected(LoginFrames socket) => (Socket, Failure, _outbox) = (socket, null, []);

    public void OnDisconnected() => Socket = null;

    public void OnAddressRefused(string why) => (AddressRefusal, Failure) = (why, new(SyncStatus.OtherServer, why));

    public void OnAddressAccepted() => AddressRefusal = null;

    public void OnRevoked() => IsRevoked = true;

    public void OnCollectionOpened() => (IsRevoked, AddressRefusal) = (false, null);

    /// <summary>Records the sign-out, and asks the server to forget this device.</summary>
    public void SignOut()
    {
        objects.IsSignedOut = true;
        _outbox.Add(new LoginMessage.Ended());
        Flush();
    }

    /// <summary>Sends a message now, if the server is connected.</summary>
    public void Send(LoginMessage message)
    {
        _outbox.Add(message);
        Flush();
    }

    /// <summary>Lets a message travel with the next requests.</summary>
    public void Enqueue(LoginMessage message) => _outbox.Add(message);

    /// <summary>Asks the server for the access to a collection, if there is a connection. The requests of one moment travel together.</summary>
    public void RequestOpen(ServerCollection collection)
    {
        if (collection.Phase == CopyPhase.Requested) collection.Answer.Reset();
        if (Socket is null) return;
        replayers.Of(collection).OnConnected();
        var copy = collection.DescribeCopy();
        if (_outbox.Count == 0) objects.Loop.Post(Flush);
        _outbox.AddRange(collection.Receipts.All);
        _outbox.Add(LoginMessage.Open.By(collection.Name, collection.Keys.Current, objects.Identity.KeyId) with { Copy = copy });
    }

    /// <summary>Sends the waiting requests now.</summary>
    public void Flush()
    {
        (var messages, _outbox) = (_outbox, []);
        Socket?.Send(messages);
        Sent?.Invoke();
    }

    private static LoginMessage.Welcome? ReadOwner(IJournal journal) =>
        journal.TryGetSetting(OwnerKey, out var stored) && LoginMessage.TryRead(stored.Span, out var message) ? message as LoginMessage.Welcome : null;

    public const string Revoked = "your login was revoked: log in again";

    private const string OwnerKey = LoginDeviceKeys.Server;
}

/// <summary>The reason why the device cannot sync with the server, and the status that its collections show meanwhile.</summary>
internal sealed record LoginFailure(SyncStatus Status, string Why);
