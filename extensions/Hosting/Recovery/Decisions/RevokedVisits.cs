using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Reports the devices that a restored server has let in, because it did not know yet that their login was revoked.</summary>
internal sealed class RevokedVisits(LoginServer server, Decision revocation)
{
    private readonly LoginRecords _records = new(server.Host.Journal);
    private readonly DateTimeOffset _revokedAt = DateTimeOffset.FromUnixTimeMilliseconds(revocation.Time);
    private readonly List<(KeyId Device, List<DeviceRight> Rights)> _visits = [];
    private string _user = "";

    private ILoginHost Host => server.Host;

    /// <summary>Finds the devices, their rights and the user's id. Call it before the revocation, which can remove them.</summary>
    public async Task FindAsync()
    {
        var rights = _records.RightsOf(revocation.Subject).ToLookup(right => right.Device);
        var revoked = _records.DevicesOf(revocation.Subject).Where(device => RightsRules.IsLoginRevoked(device.Issued, _revokedAt));
        foreach (var device in revoked.ToList())
        {
            if (await HasComeInAsync(device).ConfigureAwait(false)) _visits.Add((device.Key, [.. rights[device.Key]]));
        }
        if (_visits.Count > 0) _user = _records.DescribeUser(revocation.Subject, Host.Options.UserId);
    }

    /// <summary>Adds the findings to the report. Call it after the revocation, so that no write follows.</summary>
    public async Task ReportAsync()
    {
        foreach (var (device, rights) in _visits)
        {
            string visitor = $"The device {device} of the user {_user} has come in with a revoked login";
            string names = Shorten(string.Join('\n', rights.Select(right => right.Name)));
            Host.Recovery.Report(RecoveryFindingKind.Other, "", $"{visitor}, before the revocation was back. It could read the listed collections", names);
            foreach (var right in rights.Where(right => right.Writer is not null))
            {
                string[] writes = await FindWritesAsync(right).ConfigureAwait(false);
                if (writes.Length == 0) continue;
                string description = $"{visitor}. Its writes since the revocation count, unless you undo them: {writes.Length}";
                Host.Recovery.Report(RecoveryFindingKind.Other, right.Name, description, Shorten(string.Join('\n', writes)));
            }
        }
    }

    // The backup is older than the revocation, so a later time is that of a connection to the restored server.
    private async Task<bool> HasComeInAsync(LoginDevice device)
    {
        if (_records.ProgressOf(device) is { Versions.Count: > 0 } progress && progress.LastSeen >= _revokedAt) return true;
        var sockets = await server.ReadProgressAsync(device).ConfigureAwait(false);
        // Another instance stores the progress of a connected device only at its regular check.
        return sockets.Length > 0 ? sockets.Any(live => live is { Versions.Count: > 0 }) : Host.IsShared && device.Used >= _revokedAt;
    }

    private async Task<string[]> FindWritesAsync(DeviceRight right)
    {
        try
        {
            // The revocation's time is rounded up to a whole second.
            var query = new WritesOfKeys(right.Writers.ToArray(), revocation.Time - 1000, Host.Time.GetUtcNow().ToUnixTimeMilliseconds());
            return await (await Host.OpenAsync(right.Object).ConfigureAwait(false)).AskAsync<string[]>(query).ConfigureAwait(false);
        }
        catch (HhsException)
        {
            return [];   // The collection has been deleted meanwhile.
        }
    }

    private static string Shorten(string contents) => contents.Length <= ContentsUnitsMax ? contents : $"{contents[..ContentsUnitsMax]}...";

    private const int ContentsUnitsMax = 20_000;
}
