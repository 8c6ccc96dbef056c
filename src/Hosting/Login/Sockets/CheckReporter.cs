using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>Tells one device that its writes were refused, or that they stay unsaved because the app's check fails.</summary>
/// <remarks>All work runs in the device's request queue, so two rounds of refusals never interleave.</remarks>
internal sealed class CheckReporter(LoginSocket socket, HhsUsers users)
{
    // The time of the last failure of each collection's check.
    private readonly Dictionary<string, DateTimeOffset> _failedAt = new(StringComparer.Ordinal);

    public void Report(CheckReported report) => _ = socket.Session.EnqueueAsync(report.Name, () => report.Outcome switch
    {
        CheckOutcome.Refused => SendRefusalsAsync(report.Name, RefusalRound.FromBytes(report.Round)),
        CheckOutcome.Failed => SendFailureAsync(report.Name),
        _ => SendRecoveryAsync(report.Name),
    });

    /// <summary>Repeats a recent failure, because a device forgets it when the server answers its next request.</summary>
    public Task RepeatFailureAsync(string name) => IsFailing(name) ? socket.SendAsync(new LoginMessage.Trouble(name, CheckFails)) : Task.CompletedTask;

    private async Task SendRefusalsAsync(string name, RefusalRound round)
    {
        // The device must learn first whether it may repeat these writes with a new key.
        if (round.IsKeyRetired) await socket.Session.ReopenAsync(name).ConfigureAwait(false);
        socket.ExpectLeave();
        foreach (var (index, (entry, key, reason)) in round.Refusals.Index())
            await socket.SendAsync(new LoginMessage.Refused(name, entry, key, reason, More: index < round.Refusals.Count - 1)).ConfigureAwait(false);
    }

    private Task SendFailureAsync(string name)
    {
        bool isKnown = IsFailing(name);
        _failedAt[name] = users.Time.GetUtcNow();
        // A device asks again after each report, and gets the failure repeated then.
        return isKnown ? Task.CompletedTask : RepeatFailureAsync(name);
    }

    private Task SendRecoveryAsync(string name) =>
        _failedAt.Remove(name) && socket.Collections.ByName.TryGetValue(name, out var open) ? socket.SendAsync(open.Response) : Task.CompletedTask;

    private bool IsFailing(string name) => _failedAt.TryGetValue(name, out var at) && users.Time.GetUtcNow() - at < FailureLifetime;

    private const string CheckFails = "the server cannot check your changes now: they stay on this device, and are tried again";

    // A failure expires, because the report of a recovery can be lost in a cluster. A failing check is repeated about every minute.
    private static readonly TimeSpan FailureLifetime = TimeSpan.FromSeconds(90);
}
