namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>Waits for work that a paused family would never finish, and fails at once in that case.</summary>
internal sealed class Waits(Deployment deployment)
{
    public Task ForAsync(Task task, string description) => Eventually.Holds(async () =>
    {
        if (await Task.WhenAny(task, Task.Delay(CheckEvery)) == task) return true;
        await AssertNotPausedAsync();
        return false;
    }, description);

    public Task ForSyncAsync(IEnumerable<Device> devices) => ForAsync(Task.WhenAll(devices.Select(device => device.SyncAsync(Hang.Wait * 2))), "devices sync");

    /// <remarks>A pause lasts until an operator ends it, so the last call covers the whole run.</remarks>
    public async Task AssertNotPausedAsync()
    {
        await using var db = deployment.OpenDb();
        string? reason = await db.Set<HhsScope>().Where(scope => scope.PausedAt != null).Select(scope => scope.PauseReason).SingleOrDefaultAsync();
        Assert.True(reason is null, $"the family has paused: {reason}");
    }

    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(2);
}
