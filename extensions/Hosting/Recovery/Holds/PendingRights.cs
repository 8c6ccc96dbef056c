using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Ends the rights that <see cref="UserRights"/> has left in place during a recovery. Any thread may call this class.</summary>
/// <remarks>Each change can be repeated, so all instances of a cluster may run it. A failed change keeps its record for the next call.</remarks>
internal sealed partial class PendingRights(LoginServer server)
{
    private ILoginHost Host => server.Host;

    /// <summary>Carries out the changes of all users, unless a recovery is running. It logs failures, and does not throw them.</summary>
    public Task FinishAsync() => Host.TryAsync(LogFailure, async () =>
    {
        if (Host.Recovery.Policy.HoldsAccessChanges) return;
        var returned = new ReturnedPermissions(Host);
        foreach (var (key, name, generation) in returned.ReadAll())
            await Host.TryAsync(LogFailure, () => returned.ApplyAsync(key, name, generation)).ConfigureAwait(false);
        foreach (var user in PendingRecords.ReadUsers(Host.Journal)) await FinishAsync(user).ConfigureAwait(false);
    });

    /// <inheritdoc cref="FinishAsync()"/>
    public Task FinishAsync(ContentHash user) =>
        Host.TryAsync((_, failure) => LogFailureOf(user, failure), () => server.WithUserLockAsync(user, rights => rights.FinishPendingAsync()));

    /// <summary>Returns the latest login of the device that writes to a collection with a key. It uses the store.</summary>
    /// <exception cref="WritePausedException">The key's write must wait for the recovery's end.</exception>
    /// <exception cref="InvalidOperationException">The key's write cannot be checked now.</exception>
    public async Task<LoginDevice> FindWriterAsync(string name, ContentHash id, KeyId key)
    {
        var login = ReadLogin(name, id, key) ?? throw CannotCheck($"the user of the key {key} is unknown until its device connects again");
        // A recovery can resume the checks before it ends, while revocations wait for its end. A write of such a key must not be approved meanwhile.
        if (await IsEndingAsync(login, name, key).ConfigureAwait(false))
            throw CannotCheck($"the key {key} of the user '{login.UserId}' has lost its right during a recovery, and is about to be revoked");
        return login;
    }

    // During a recovery, only this write is paused. A failure would also postpone the device's other entries, which may be saved writes
    // that the server has lost.
    private Exception CannotCheck(string why) => Host.Recovery.Policy.MayPauseWrites ? new WritePausedException(why) : new InvalidOperationException(why);

    private LoginDevice? ReadLogin(string name, ContentHash id, KeyId key)
    {
        var records = new LoginRecords(Host.Journal);
        if (records.UserIdOf(id, key) is not { } userId) return null;
        var user = HhsUsers.HashOf(userId);
        if (records.RightsOf(user, name).FirstOrDefault(right => right.Writers.Contains(key)) is not { } held) return null;
        return records.FindDevice(user, held.Device) is { } device ? device with { UserId = userId } : null;
    }

    // Returns true if a key has lost its right during a recovery, but still has its permission.
    private async Task<bool> IsEndingAsync(LoginDevice device, string name, KeyId writer)
    {
        if (!Host.Recovery.Policy.MayHaveRecords) return false;
        var pending = new PendingRecords(Host.Journal, device.User);
        if (pending.IsRevoked(name, writer)) return true;
        return pending.NeedsRefresh && await Host.GetAccessAsync(device.Claims, name).ConfigureAwait(false) != Access.Write;
    }

    private void LogFailureOf(ContentHash user, Exception failure)
    {
        // A failing store could not give the user's id either.
        if (failure is JournalException or ObjectDisposedException) LogFailure(Host.Log, failure);
        else LogRightsNotEnded(Host.Log, failure, $"the user {new LoginRecords(Host.Journal).DescribeUser(user, Host.Options.UserId)}");
    }

    private static void LogFailure(ILogger log, Exception failure) => LogRightsNotEnded(log, failure, "some users");

    [LoggerMessage(30, LogLevel.Warning, "Rights of {Users} have waited for the recovery, but cannot be ended now. They are tried again in a minute")]
    private static partial void LogRightsNotEnded(ILogger log, Exception failure, string users);
}
