using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>The connection to one device, as all parts of its socket see it: the device's identity, the sending of login messages, and the end.</summary>
/// <remarks>Only the loop changes it. Any thread may read its properties, each of which changes once.</remarks>
internal sealed class DeviceLink(ILoginTransport transport, LoginDevice login, ILoginHost host)
{
    /// <summary>Raised once, when the device loses access to all objects.</summary>
    public event Action? Closed;

    /// <summary>Raised before the connection closes.</summary>
    public event Action? Ending;

    public SocketLoop Loop { get; } = new(host, transport.Close);

    public ILoginHost Host => host;

    public ILoginTransport Transport => transport;

    /// <summary>The hash of the user's id.</summary>
    public ContentHash User => login.User;

    /// <summary>The user's id, for warnings and reports.</summary>
    public string? UserId => login.UserId;

    /// <summary>The device's key, or null until the handshake has authenticated it. It is known to all queued requests.</summary>
    public PublicKey? PublicKey { get; set; }

    public KeyId? Key => PublicKey?.KeyId;

    public LoginDevice Device => login with { Key = Key ?? default };

    /// <summary>Whether the device has sent a <c>hello</c> with a protocol version that this server accepts.</summary>
    public bool HasGreeted { get; set; }

    /// <summary>Whether the device has asked for the schemas of its maps.</summary>
    public bool WantsSchemas { get; set; }

    /// <summary>Whether the socket takes no more requests. After a revocation, it stays connected until the files of saved writes have arrived.</summary>
    public bool IsClosed { get; private set; }

    public bool HasEnded { get; private set; }

    /// <summary>Sends a login message, and closes the socket if that times out. Otherwise a device that stops reading could delay its revocation.</summary>
    public Task SendAsync(LoginMessage message)
    {
        // A request that was running during a revocation must not report access afterwards.
        bool isQuestion = message is LoginMessage.ListWrites or LoginMessage.ShowGeneration;
        bool isFarewell = message is LoginMessage.Decisions or LoginMessage.Saved or LoginMessage.Gone or LoginMessage.Ended;
        return !IsClosed || isQuestion || isFarewell ? SendEvenIfClosedAsync(message) : Task.CompletedTask;
    }

    /// <summary>Sends a login message although the access may be withdrawn.</summary>
    public async Task SendEvenIfClosedAsync(LoginMessage message)
    {
        if (!await transport.TrySendAsync(message).On(Loop)) End("the device does not read");
    }

    /// <summary>Sends login messages, in as few WebSocket messages as possible.</summary>
    public async Task SendAsync(IReadOnlyList<LoginMessage> messages)
    {
        foreach (var message in LoginMessage.Batch.Join(messages)) await SendAsync(message).On(Loop);
    }

    /// <summary>Closes the socket. It first withdraws all access, because the device's messages can still arrive for a moment.</summary>
    public void End(string why)
    {
        WithdrawAccess();
        HasEnded = true;
        Ending?.Invoke();
        transport.Close(why);
    }

    public void WithdrawAccess()
    {
        Loop.AssertCurrent();
        if (IsClosed) return;
        IsClosed = true;
        Closed?.Invoke();
    }
}
