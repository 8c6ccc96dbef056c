using System.Text.Json.Nodes;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>Judges devices by the tables and the record of their triggers. It uses no code of the package.</summary>
internal sealed class Oracle(List<Customer> customers, List<Job> jobs, List<Order> orders, ProjectRules projects, List<Audit> audits)
{
    private readonly List<Audit> _ofJobs = audits.FindAll(audit => audit.Table is "Jobs" or "Steps");
    private readonly List<Audit> _ofOrders = audits.FindAll(audit => audit.Table is "Orders" or "Lines");

    public IReadOnlyList<Audit> Audits => audits;

    public ProjectRules Projects => projects;

    public static async Task<Oracle> ReadAsync(Deployment deployment)
    {
        await using var db = deployment.OpenDb();
        var (jobs, orders) = (await db.Jobs.Include(job => job.Steps).ToListAsync(), await db.Orders.Include(order => order.Lines).ToListAsync());
        var projects = await ProjectRules.ReadAsync(db);
        return new(await db.Customers.ToListAsync(), jobs, orders, projects, await db.Audits.OrderBy(audit => audit.Id).ToListAsync());
    }

    /// <summary>Fails if the tables have an order without lines. That holds at any moment.</summary>
    public static async Task AssertOrdersHaveLinesAsync(Deployment deployment)
    {
        await using var db = deployment.OpenDb();
        string? name = await db.Orders.Where(order => !order.Lines.Any()).Select(order => order.Name).FirstOrDefaultAsync();
        Assert.True(name is null, $"the order {name} has no lines");
    }

    /// <summary>Returns the differences between a device's rows and its queries.</summary>
    public async Task<string[]> DifferencesAsync(Device device)
    {
        var (own, ownOrders) = (jobs.FindAll(job => job.WorkerId == device.Worker), orders.FindAll(order => order.WorkerId == device.Worker));
        List<string> wanted =
        [
            .. customers.Where(c => own.Exists(job => job.CustomerId == c.Id)).Select(c => $"Customer {c.Id}: name={c.Name}"),
            .. own.Select(j => $"Job {j.Id}: customerId={j.CustomerId}, name={j.Name}, notes={j.Notes}, remarks={j.Remarks}"),
            .. own.SelectMany(job => job.Steps).Where(s => !s.IsInternal).Select(s => $"Step {s.Id}: jobId={s.JobId}, name={s.Name}, notes={s.Notes}"),
            .. ownOrders.Select(o => $"Order {o.Id}: name={o.Name}, notes={o.Notes}"),
            .. ownOrders.SelectMany(order => order.Lines)
                .Select(l => $"Line {l.OrderId},{l.Product}: name={l.Name}, notes={l.Notes}, orderId={l.OrderId}, product={l.Product}"),
            .. projects.RowsOf(device.Worker),
        ];
        var items = (await device.Map.ToDictionaryAsync()).Where(item => item.Key != VersionMarker.Key).ToDictionary();
        string[] extra = [.. items.Select(Describe).Where(row => !wanted.Remove(row))];
        return [.. extra.Select(row => $"{device} has {row}"), .. wanted.Select(row => $"{device} lacks {row}")];

        string Describe(KeyValuePair<string, JsonObject> item)
        {
            var columns = item.Value.Where(p => p.Key != "id").OrderBy(p => p.Key, StringComparer.Ordinal).Select(p => $"{p.Key}={ValueOf(p.Key, p.Value)}");
            return $"{item.Key.Split(':')[0]} {item.Value["id"]}: {string.Join(", ", columns)}";
        }

        // A reference must be the key of an item on the same device.
        JsonNode? ValueOf(string column, JsonNode? value) =>
            column.EndsWith("Id", StringComparison.Ordinal) ? items.GetValueOrDefault($"{value}")?["id"] : value;
    }

    /// <summary>Returns the broken rules, once all writes are saved or rejected.</summary>
    public async Task<List<string>> JudgeAsync(IEnumerable<Device> devices, Office office, Script script)
    {
        List<string> faults = [];
        HashSet<string> removed = [];
        var names = jobs.SelectMany(job => job.Steps.Select(step => step.Name).Append(job.Name)).ToList();
        foreach (var device in devices)
        {
            var rejected = await device.Rows.RejectedAsync();
            foreach (var write in device.Writes)
                faults.AddRange(new WriteRules(device, write, _ofJobs, rejected).Judge().Select(fault => $"{write} of {device} {fault}"));
            foreach (var (row, count) in device.Removals.CountBy(removal => removal))
            {
                string[] reasons = [.. rejected.Where(write => write.Key == row.Key && write.Item is null).Select(write => write.Reason)];
                bool isSaved = count > reasons.Length;
                if (isSaved || reasons.Any(device.IsOwnRejection)) removed.Add(row.Name);
                if (isSaved && names.Contains(row.Name)) faults.Add($"the removal of {row.Name} by {device} is neither applied nor rejected");
            }
            var own = script.Transactions.Where(transaction => transaction.Device == device && !transaction.HasFailed).ToList();
            foreach (var transaction in own)
            {
                var rules = new TransactionRules(transaction, own, _ofOrders, rejected);
                faults.AddRange(rules.Judge().Select(fault => $"{transaction} {fault}"));
                if (rules.MayBeSaved) removed.UnionWith(transaction.Changes.Where(change => change.IsRemoval).Select(change => change.Row));
            }
            await device.Watcher.StopAsync();
            faults.AddRange(device.Watcher.Faults);
        }
        return [.. faults, .. JudgeDeletions(removed, office), .. JudgeInsertions(), .. JudgeValues(), .. projects.Judge()];
    }

    private IEnumerable<string> JudgeDeletions(HashSet<string> removed, Office office)
    {
        foreach (var audit in audits.Where(audit => audit.After is null && !office.Deleted.Contains(audit.Name)))
        {
            bool isCascade = audit is { Table: "Steps", Parent: null };
            if (office.InternalSteps.Contains(audit.Name)) yield return $"a device has deleted {audit.Name}, which is outside its scope";
            else if (!isCascade && !removed.Contains(audit.Name)) yield return $"{audit.Name} is deleted, although no removal was saved";
        }
    }

    private IEnumerable<string> JudgeInsertions()
    {
        var insertions = audits.Where(audit => audit.Before is null).CountBy(audit => audit.Name);
        return insertions.Where(row => row.Value > 1).Select(row => $"{row.Key} was inserted {row.Value} times");
    }

    private IEnumerable<string> JudgeValues()
    {
        foreach (var audit in audits)
        {
            var bad = audit.After?.Split(' ').Select(BadValue.Of).FirstOrDefault(kind => kind is not null);
            // A new row has no former value that the trigger could keep.
            bool isAllowed = bad == BadValue.ForKeepingTrigger && audit.Before is null;
            if (bad is not null && !isAllowed) yield return $"the bad value in '{audit.After}' was saved in {audit.Name}";
        }
    }
}
