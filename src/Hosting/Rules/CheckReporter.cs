using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>Tells one device that its writes are held or refused, or that they stay unsaved because the app's check fails.</summary>
/// <remarks>All work runs in the device's request queue, so two rounds of refusals never interleave.</remarks>
internal sealed class CheckReporter(LoginSocket socket, ILoginHost host)
{
    // The time of the last failure of each collection's check.
    private readonly Dictionary<string, DateTimeOffset> _failedAt = new(StringComparer.Ordinal);

    public void Report(CheckReported report) => _ = socket.Session.EnqueueAsync(report.Name, () => report.Outcome switch
    {
        CheckOutcome.Refused => SendRefusalsAsync(report.Name, RefusalRound.FromBytes(report.Round)),
        CheckOutcome.Held => SendHeldAsync(report.Name, ContentHash.FromDigest(report.Round)),
        CheckOutcome.Failed => SendFailureAsync(report.Name),
        _ => SendRecoveryAsync(report.Name),
    });

    /// <summary>Passes the device's answer about a held write to the collection.</summary>
    public void Recheck(LoginMessage.Recheck answer) => _ = socket.Session.EnqueueAsync(answer.Name, () => RecheckAsync(answer.Name, answer.InOrder));

    /// <summary>Repeats a recent failure, because a device forgets it when the server answers its next request.</summary>
    public Task RepeatFailureAsync(string name) => IsFailing(name) ? socket.SendAsync(new LoginMessage.Trouble(name, CheckFails)) : Task.CompletedTask;

    // An older device cannot report on its earlier writes, so its refusals do not wait.
    private Task SendHeldAsync(string name, ContentHash entry) =>
        socket.Version >= LoginMessage.Held.MinVersion ? socket.SendAsync(new LoginMessage.Held(name, entry)) : RecheckAsync(name, inOrder: null);

    private async Task RecheckAsync(string name, Position? inOrder)
    {
        if (socket.Collections.ByName.GetValueOrDefault(name)?.Response.Objects is not [var id, ..]) return;
        try
        {
            var handle = await host.OpenAsync(id).ConfigureAwait(false);
            var request = new ObjectProtocol.Recheck(socket.Session.Device.Key, inOrder);
            await handle.SendAsync<ObjectProtocol.Applied>(request, CancellationToken.None).ConfigureAwait(false);
        }
        catch (HhsException)
        {
            // The collection is being moved or replaced. Its next owner fetches the entry, and asks the device again.
        }
    }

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
        _failedAt[name] = host.Time.GetUtcNow();
        // A device asks again after each report, and gets the failure repeated then.
        return isKnown ? Task.CompletedTask : RepeatFailureAsync(name);
    }

    private Task SendRecoveryAsync(string name) =>
        _failedAt.Remove(name) && socket.Collections.ByName.TryGetValue(name, out var open) ? socket.SendAsync(open.Response) : Task.CompletedTask;

    private bool IsFailing(string name) => _failedAt.TryGetValue(name, out var at) && host.Time.GetUtcNow() - at < FailureLifetime;

    private const string CheckFails = "the server cannot check your changes now: they stay on this device, and are tried again";

    // A failure expires, because the report of a recovery can be lost in a cluster. A failing check is repeated about every minute.
    private static readonly TimeSpan FailureLifetime = TimeSpan.FromSeconds(90);
}
