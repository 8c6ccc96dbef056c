namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>Sequences that random steps would rarely produce. In each, a device writes while it is offline.</summary>
internal sealed class Scenes(Deployment deployment, Office office, Device[] devices, Script script)
{
    /// <summary>Plays one scene. Successive numbers go through all scenes.</summary>
    public async Task PlayAsync(int number)
    {
        Func<Device, Task>[] scenes = [ReuseIdAsync, ImportAsync, WriteBadValuesAsync, DeleteJobWithInternalStepAsync, TypeRemarksAsync, ChangeOrdersAsync];
        var device = devices[script.Steps.Next(devices.Length)];
        GoOffline(device);
        await scenes[number % scenes.Length](device);
        // Otherwise the writes meet the later steps and faults, which often take their rows away.
        if (script.Steps.Next(3) > 0) await SyncAndGoOfflineAsync([device]);
    }

    private async Task ReuseIdAsync(Device device)
    {
        if (await TakeJobOfflineAsync(device) is not { } seen) return;
        await device.EditAsync(seen, "remarks", script.NextValue());
        if (script.Pick(await device.StepsOfAsync(seen)) is { } step) await device.RemoveAsync(step);
        await device.AddStepAsync(seen);
        if (script.Rows.Next(2) == 0) await device.RemoveAsync(seen);

        await using var db = deployment.OpenDb();
        var named = db.Jobs.Where(job => job.Name == seen.Name);
        if (await named.Include(job => job.Steps).AsNoTracking().SingleOrDefaultAsync() is not { } old) return;
        // A limit: the package must have had the row in a scope, and must then see it gone.
        await CompareAsync(old.WorkerId);
        office.NoteDeletionOf(old);
        await named.ExecuteDeleteAsync();
        await CompareAsync(old.WorkerId);

        var other = office.NewJob(device.Worker);
        other.Id = old.Id;
        other.Steps[0].Id = script.Pick(old.Steps)?.Id ?? 0;
        script.Note($"the office deletes {old.Name}, and gives its id to {other.Name}");
        db.Add(other);
        await db.SaveChangesAsync();
    }

    // A write that arrives while its row is gone is refused. So all devices of the worker are offline, and have no write on its way.
    private async Task ImportAsync(Device device)
    {
        int worker = device.Worker;
        var ofWorker = Array.FindAll(devices, other => other.Worker == worker);
        await SyncAndGoOfflineAsync(ofWorker);
        await device.EditOwnJobAsync("notes");
        await device.AddOwnStepAsync();
        await CompareAsync(worker);

        script.Note($"an import deletes and reloads the jobs of worker {worker}");
        await using var db = deployment.OpenDb();
        var triggers = new Triggers(db);
        var jobs = db.Jobs.Where(job => job.WorkerId == worker);
        db.AddRange(await jobs.Include(job => job.Steps).AsNoTracking().ToListAsync());
        foreach (var each in ofWorker) each.HasOwnJobLeft = true;
        await triggers.WithoutAuditAsync(() => jobs.ExecuteDeleteAsync());
        if (script.Rows.Next(4) > 0) await CompareAsync(worker);
        await triggers.WithoutAuditAsync(() => db.SaveChangesAsync());
        if (script.Rows.Next(2) == 0) await CompareAsync(worker);
    }

    private static async Task WriteBadValuesAsync(Device device)
    {
        foreach (var bad in BadValue.All) await device.EditOwnJobAsync("notes", bad);
        await device.EditOwnJobAsync("notes");
    }

    private async Task DeleteJobWithInternalStepAsync(Device device)
    {
        if (await TakeJobOfflineAsync(device) is not { } job) return;
        await device.RemoveAsync(job);
        await office.AddInternalStepAsync(job.Name);
    }

    private async Task TypeRemarksAsync(Device device)
    {
        if (await TakeJobOfflineAsync(device) is not { } seen) return;
        for (int draft = 0; draft < 3; draft++) await device.EditAsync(seen, "remarks", script.NextValue());
        string value = script.NextValue();
        script.Note($"the office sets Remarks of {seen.Name} to {value}, with SQL");
        await using var db = deployment.OpenDb();
        await db.Jobs.Where(job => job.Name == seen.Name).ExecuteUpdateAsync(set => set.SetProperty(job => job.Remarks, value));
    }

    // The other device of the worker, if there is one, is online meanwhile.
    private async Task ChangeOrdersAsync(Device device)
    {
        var other = Array.FindLast(devices, other => other.Worker == device.Worker && other != device);
        other?.ConnectTo(deployment.Instances[^1]);
        for (int i = 0; i < 4; i++) await device.TransactAsync();
        if (other is not null) await other.TransactAsync();
    }

    // Random steps often leave a worker without a job, so the office first adds one.
    private async Task<SeenRow?> TakeJobOfflineAsync(Device device)
    {
        await using var db = deployment.OpenDb();
        var job = db.Add(office.NewJob(device.Worker)).Entity;
        script.Note($"the office adds the job {job.Name} for worker {job.WorkerId}, with SQL");
        await db.SaveChangesAsync();
        await CompareAsync(device.Worker);
        await SyncAndGoOfflineAsync([device]);
        return await device.PickSavedJobAsync();
    }

    private async Task SyncAndGoOfflineAsync(Device[] some)
    {
        script.Note($"a sync of {string.Join(" and ", some.AsEnumerable())} begins");
        foreach (var device in some) device.ConnectTo(deployment.Instances[^1]);
        await new Waits(deployment).ForSyncAsync(some);
        foreach (var device in some) GoOffline(device);
    }

    private void GoOffline(Device device)
    {
        script.Note($"{device} goes offline");
        device.ConnectTo(null);
    }

    // After a fault, a comparison can fail once more, on a broken connection or with a call to the crashed instance.
    private Task CompareAsync(int worker) => Eventually.Holds(
        async () => await Record.ExceptionAsync(() => deployment.Instances[0].Server.Sync.RefreshAsync(worker).WaitAsync(Hang.Wait)) is null,
        $"the scope of worker {worker} is compared");
}
