using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Ends the socket of a revoked login. The device first learns which of its writes are saved, and hands over their files.</summary>
/// <remarks>Source: docs/protocol/login.md#when-a-right-ends.</remarks>
internal sealed partial class RevokedLoginCloser(LoginSocket socket, LoginServer server)
{
    // A revoked login's requests are never answered, but they name the collections that its device has. They arrive before the handshake ends.
    private readonly SortedDictionary<string, LoginMessage.Open> _requests = new(StringComparer.Ordinal);
    private bool _isWaiting;

    /// <summary>The device's latest request for each name that it has not closed, answered or not.</summary>
    public IReadOnlyList<LoginMessage.Open> Requests => [.. _requests.Values];

    public void OnOpen(LoginMessage.Open request)
    {
        if (_requests.ContainsKey(request.Name) || _requests.Count < server.Host.Options.NamesMax) _requests[request.Name] = request;
    }

    public void OnClose(string name) => _requests.Remove(name);

    /// <summary>Withdraws all access at once. The rest runs in the background, because it needs the user's lock, which the caller may hold.</summary>
    public void Start()
    {
        socket.Loop.Assert(!socket.Link.IsClosed, "a closed socket is revoked");
        socket.Link.WithdrawAccess();
        _ = socket.Loop.RunAsync(WaitOrRunAsync);
    }

    /// <summary>Goes on if the socket has waited for a recovery that has ended.</summary>
    public void Resume()
    {
        if (!_isWaiting || server.Host.Recovery.Policy.HoldsAccessChanges) return;
        _isWaiting = false;
        _ = socket.Loop.RunAsync(RunAsync);
    }

    private async Task WaitOrRunAsync()
    {
        await TryAsync(() => socket.Recovery.Judged).On(socket.Loop);   // This device's own mark can start a recovery.
        if (socket.Address.HasRefused) return;
        await (server.Host.Recovery.Policy.HoldsAccessChanges ? WaitAsync() : RunAsync()).On(socket.Loop);
    }

    // The report and the wipe wait for the end of the recovery, because the device may have the only copy of saved writes.
    private async Task WaitAsync()
    {
        foreach (var request in Requests) socket.Upload.Start(request);
        // The trouble tells the device that a report of its saved writes follows after the recovery.
        // Otherwise it would take this Ended as final, and reject the saved writes whose receipts it has missed.
        foreach (var request in Requests.Where(request => request.Copy is not null))
            await socket.Link.SendEvenIfClosedAsync(new LoginMessage.Trouble(request.Name, RecoveryTrouble.Access)).On(socket.Loop);
        await socket.Decisions.SendFarewellAsync(new LoginMessage.Ended()).On(socket.Loop);
        _isWaiting = true;
        Resume();
    }

    private async Task RunAsync()
    {
        var device = socket.Link.Device;
        await TryAsync(() => server.WithUserLockAsync(device.User, rights => rights.FinishRevocationAsync(device.Key))).On(socket.Loop);
        foreach (var request in Requests) await TryAsync(() => WritePermissions.RetryIfReplacedAsync(() => ReportAsync(request))).On(socket.Loop);
        await TryAsync(socket.Recovery.BeginComparisonAsync).On(socket.Loop);
        foreach (var request in Requests)
            await TryAsync(() => socket.LostWrites.CollectAsync(request, Access.None, isErasing: true)).On(socket.Loop);
        // A recovery may have begun while the device listed its writes.
        if (server.Host.Recovery.Policy.HoldsAccessChanges)
        {
            await WaitAsync().On(socket.Loop);
            return;
        }
        if (server.Host.Options.WipeOnLostAccess) await socket.Decisions.SendFarewellAsync(new LoginMessage.Gone("", Revoked)).On(socket.Loop);
        await socket.Decisions.SendFarewellAsync(new LoginMessage.Ended()).On(socket.Loop);
        await Task.WhenAny(socket.LostAccess.WhenFetchedAsync()).On(socket.Loop);   // A failure must not prevent the end.
        socket.Link.End("the login was revoked");
    }

    private Task ReportAsync(LoginMessage.Open request) => socket.Loop.EnterAsync(() => socket.LostAccess.ReportAsync(request));

    // One broken collection must prevent neither the wipe nor the end of the socket.
    private async Task TryAsync(Func<Task> work)
    {
        try
        {
            await work().On(socket.Loop);
        }
        catch (HhsException) when (socket.Questions.IsStopped)
        {
            // The device has left, and is asked again when it connects.
        }
        catch (Exception failure)
        {
            LogNoReport(server.Host.Log, failure, socket.Link.UserId);
        }
    }

    [LoggerMessage(9, LogLevel.Warning, "A device with a revoked login of the user '{UserId}' cannot be told which of its writes are saved")]
    private static partial void LogNoReport(ILogger log, Exception failure, string? userId);

    public const string Revoked = "your login was revoked";
}
