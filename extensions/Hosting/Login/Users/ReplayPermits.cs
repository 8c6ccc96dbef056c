using Hhs.Actors.Collections;

namespace Hhs.Hosting;

/// <summary>Remembers which keys of a user were retired although the user could still write. A device may repeat the unsaved writes of such a key.</summary>
/// <remarks>
/// A key is retired in this way when its device is evicted, when a copy of its device signs out, or when another login of the user loses access.
/// The permit ends when the user loses the right, because a removed user's unsaved writes must never count, even after a new grant.
/// To detect that loss, the claims of a retired device are kept. The caller holds the user's lock.
/// </remarks>
internal sealed class ReplayPermits(LoginRecords records, ContentHash user)
{
    public bool Has(string name, KeyId writer) => records.PermitsOf(user, name).Any(permit => permit.Writer == writer);

    /// <summary>Keeps the claims of a device that is being retired. Beyond a limit, the device that was unused longest loses its permits.</summary>
    public void KeepClaimsOf(LoginDevice device)
    {
        var permits = records.PermitsOf(user).ToLookup(permit => permit.Device);
        if (!permits.Contains(device.Key)) return;
        records.PutRetired(device);
        foreach (var oldest in records.RetiredDevicesOf(user).OrderByDescending(retired => retired.Used).Skip(RetiredDevicesMax))
        {
            foreach (var permit in permits[oldest.Key]) records.Delete(user, permit);
            records.DeleteRetired(oldest);
        }
    }

    /// <summary>Ends the permits of the logins that may no longer write, in one collection or in all.</summary>
    public async Task ReviewAsync(ILoginHost host, string? name = null)
    {
        foreach (var permit in records.PermitsOf(user, name))
        {
            var device = records.FindDevice(user, permit.Device) ?? records.FindRetiredDevice(user, permit.Device);
            bool mayWrite = device is not null && await host.GetAccessAsync(device.Claims, permit.Name).ConfigureAwait(false) == Access.Write;
            if (!mayWrite) records.Delete(user, permit);
        }
    }

    public void EndAll()
    {
        foreach (var permit in records.PermitsOf(user)) records.Delete(user, permit);
        foreach (var device in records.RetiredDevicesOf(user)) records.DeleteRetired(device);
    }

    private const int RetiredDevicesMax = 50;
}
