using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The other writers of the tables: the app's endpoints with SaveChanges, and another program with SQL.</summary>
internal sealed class Office(Deployment deployment, Script script)
{
    /// <summary>The names of the jobs and steps that the office has tried to delete.</summary>
    public HashSet<string> Deleted { get; } = [];

    /// <summary>The names of the internal steps that the office has tried to add.</summary>
    public HashSet<string> InternalSteps { get; } = [];

    /// <summary>Creates the tables. They begin with each device's own job, which nobody else changes, and with some orders.</summary>
    public async Task FillAsync(Device[] devices)
    {
        await using var db = deployment.OpenDb();
        await db.CreateAsync();
        for (int i = 0; i < Customers; i++) db.Add(new Customer { Name = script.NextValue() });
        await db.SaveChangesAsync();
        foreach (var device in devices)
        {
            var job = NewJob(device.Worker);
            device.OwnJob = job.Name = $"{Device.OwnPrefix}{job.Name[1..]}";
            db.AddRange(job, NewJob(device.Worker));
        }
        db.AddRange(devices.Select((device, index) => NewOrder(index + 1, device.Worker)));
        await db.SaveChangesAsync();
    }

    /// <summary>Renames all customers with SQL, which only a regular comparison finds.</summary>
    public async Task RenameCustomersAsync()
    {
        await using var db = deployment.OpenDb();
        await db.Database.ExecuteSqlAsync($"update \"Customers\" set \"Name\" = {script.NextValue()}");
    }

    public async Task ActAsync(Instance instance)
    {
        var (kind, usesSql) = (script.Steps.Next(10), script.Steps.Next(3) == 0);
        await using var services = instance.Server.Services.CreateAsyncScope();
        await using var db = usesSql ? deployment.OpenDb() : services.ServiceProvider.GetRequiredService<JobsDb>();
        try
        {
            var jobs = await db.Jobs.Include(job => job.Steps).OrderBy(job => job.Id).ToListAsync();
            var job = script.Pick(jobs.Where(job => job.Name[0] != Device.OwnPrefix));
            await (job is null || kind == 0 ? AddAsync(db) : ChangeAsync(db, job, kind, usesSql));
        }
        catch (Exception failure) when (failure is DbException or DbUpdateException || failure.InnerException is DbException or DbUpdateException)
        {
            script.Note($"the office fails: {failure.GetBaseException().Message}");
        }
    }

    /// <summary>Adds an internal step, unless a device has deleted the job.</summary>
    public async Task AddInternalStepAsync(string jobName)
    {
        await using var db = deployment.OpenDb();
        if (await db.Jobs.SingleOrDefaultAsync(job => job.Name == jobName) is not { } parent) return;
        string name = script.NextValue();
        InternalSteps.Add(name);
        parent.Steps.Add(new() { Name = name, Notes = name, IsInternal = true });
        script.Note($"the office adds the internal step {name} to {jobName}");
        try
        {
            await db.SaveChangesAsync();
        }
        catch (DbUpdateException failure)
        {
            script.Note($"the office fails: {failure.GetBaseException().Message}");
        }
    }

    public void NoteDeletionOf(Job job) => Deleted.UnionWith(job.Steps.Select(step => step.Name).Append(job.Name));

    public Job NewJob(int worker)
    {
        string job = script.NextValue(), step = script.NextValue();
        return new() { WorkerId = worker, CustomerId = AnyCustomer(), Name = job, Notes = job, Remarks = job, Steps = [new() { Name = step, Notes = step }] };
    }

    private Order NewOrder(int id, int worker)
    {
        string order = script.NextValue(), first = script.NextValue(), second = script.NextValue();
        List<Line> lines = [new() { Product = 1, Name = first, Notes = first }, new() { Product = 2, Name = second, Notes = second }];
        return new() { Id = id, WorkerId = worker, Name = order, Notes = order, Lines = lines };
    }

    private Task<int> AddAsync(JobsDb db)
    {
        var job = db.Add(NewJob(AnyWorker())).Entity;
        script.Note($"the office adds the job {job.Name} for worker {job.WorkerId}");
        return db.SaveChangesAsync();
    }

    private async Task ChangeAsync(JobsDb db, Job job, int kind, bool usesSql)
    {
        var step = script.Pick(job.Steps);
        await (kind switch
        {
            1 or 2 => SetAsync("Jobs", job, job.Name, nameof(Job.WorkerId), AnyWorker()),
            3 => SetAsync("Jobs", job, job.Name, nameof(Job.CustomerId), AnyCustomer()),
            4 => SetAsync("Customers", (await db.Customers.FindAsync(job.CustomerId))!, "customer", nameof(Customer.Name), script.NextValue()),
            5 when step is not null => SetAsync("Steps", step, step.Name, nameof(Step.Notes), script.NextValue()),
            6 when step is not null && script.Rows.Next(2) == 0 => DeleteAsync("Steps", step, step.Name),
            6 => DeleteAsync("Jobs", job, job.Name),
            7 => SetAsync("Jobs", job, job.Name, nameof(Job.Remarks), script.NextValue()),
            _ => SetAsync("Jobs", job, job.Name, nameof(Job.Notes), script.NextValue()),
        });

        Task<int> SetAsync(string table, object row, string name, string column, object value)
        {
            db.Entry(row).Property(column).CurrentValue = value;
            return RunAsync($"sets {column} of {name} to {value}", $"update \"{table}\" set \"{column}\" = '{value}'", row);
        }

        Task<int> DeleteAsync(string table, object row, string name)
        {
            if (row is Job) NoteDeletionOf(job);
            else Deleted.Add(name);
            db.Remove(row);
            return RunAsync($"deletes {name}", $"delete from \"{table}\"", row);
        }

        Task<int> RunAsync(string description, string statement, object row)
        {
            script.Note($"the office {description}{(usesSql ? ", with SQL" : "")}");
            string sql = $"{statement} where \"Id\" = {db.Entry(row).Property("Id").CurrentValue}";
            return usesSql ? db.Database.ExecuteSqlRawAsync(sql) : db.SaveChangesAsync();
        }
    }

    // Worker 3 has no device.
    private int AnyWorker() => script.Rows.GetItems([1, 1, 2, 2, 3], 1)[0];

    private int AnyCustomer() => 1 + script.Rows.Next(Customers);

    private const int Customers = 4;
}
