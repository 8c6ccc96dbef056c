using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>Judges devices by the tables and the record of their triggers. It uses no code of the package.</summary>
internal sealed class Oracle(List<Customer> customers, List<Job> jobs, List<Audit> audits)
{
    public IReadOnlyList<Audit> Audits => audits;

    public static async Task<Oracle> ReadAsync(Deployment deployment)
    {
        await using var db = deployment.OpenDb();
        return new(await db.Customers.ToListAsync(), await db.Jobs.Include(job => job.Steps).ToListAsync(), await db.Audits.OrderBy(a => a.Id).ToListAsync());
    }

    /// <summary>Returns the differences between a device's rows and its queries.</summary>
    public async Task<string[]> DifferencesAsync(Device device)
    {
        var own = jobs.FindAll(job => job.WorkerId == device.Worker);
        List<string> wanted =
        [
            .. customers.Where(c => own.Exists(job => job.CustomerId == c.Id)).Select(c => $"Customer {c.Id}: name={c.Name}"),
            .. own.Select(j => $"Job {j.Id}: customerId={j.CustomerId}, name={j.Name}, notes={j.Notes}, remarks={j.Remarks}"),
            .. own.SelectMany(job => job.Steps).Select(s => $"Step {s.Id}: jobId={s.JobId}, name={s.Name}, notes={s.Notes}"),
        ];
        var tables = await Task.WhenAll(device.ReadAsync("Customer"), device.ReadAsync("Job"), device.ReadAsync("Step"));
        var items = tables.SelectMany(table => table).ToDictionary();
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
    public async Task<List<string>> JudgeAsync(IEnumerable<Device> devices, Office office)
    {
        List<string> faults = [];
        HashSet<string> removed = [];
        foreach (var device in devices)
        {
            var rejected = await device.Rows.RejectedAsync();
            faults.AddRange(device.Writes.SelectMany(write => Judge(device, write, rejected).Select(fault => $"{write} of {device} {fault}")));
            var removals = device.Removals.GroupBy(removal => removal.Key, removal => removal.Row);
            string[] saved = [.. removals.Where(of => of.Count() > rejected.Count(row => row.Key == of.Key && row.Item is null)).Select(of => of.First())];
            removed.UnionWith(saved);

            var names = jobs.SelectMany(job => job.Steps.Select(step => step.Name).Append(job.Name));
            faults.AddRange(names.Intersect(saved).Select(row => $"the removal of {row} by {device} is neither applied nor rejected"));
        }

        var deleted = audits.Where(audit => audit is { Table: "Jobs", After: null }).Select(audit => audit.Name);
        faults.AddRange(deleted.Except(removed).Except(office.DeletedJobs).Select(row => $"{row} is deleted, although no removal was saved"));
        var insertions = audits.Where(audit => audit.Before is null).CountBy(audit => audit.Name);
        faults.AddRange(insertions.Where(row => row.Value > 1).Select(row => $"{row.Key} was inserted {row.Value} times"));
        return faults;
    }

    private IEnumerable<string> Judge(Device device, Write write, IReadOnlyList<RejectedRow> rejected)
    {
        int number = Script.NumberOf(write.Value);
        var applied = audits.FindAll(audit => WriteOf(audit) == number);
        string? reason = rejected.FirstOrDefault(row => row.Item is { } item && WriteOf(item, device) == number)?.Reason;
        if (applied.Count > 1) yield return $"is applied {applied.Count} times";
        if (applied.Count == 0 && reason is null) yield return "is neither applied nor rejected";
        if (applied.Exists(audit => audit.WorkerId != device.Worker)) yield return "changed another worker's row";

        // A limit: a device rejects an edit of a row that its new copy lacks, and cannot know that the tables got the edit just before a crash.
        bool isRowGone = device.IsHistoryForgotten && reason == "the item no longer exists";
        if (applied.Count > 0 && reason is not null && !isRowGone) yield return $"is applied, and also rejected: {reason}";

        // After a refusal, a later edit replaces the value that the refused one saw.
        var edits = device.Writes.FindAll(other => other.Row == write.Row && other.Column == write.Column && Script.NumberOf(other.Value) <= number);
        foreach (var audit in applied.Where(audit => audit.Before is not null && audit.After != $"{audit.Before} {write.Value}"))
        {
            if (!edits.Exists(edit => edit.Seen == audit.Before)) yield return $"overwrote '{audit.Before}', which the device never saw";
        }

        // Without this rule, a server that refuses everything would pass.
        bool followsOwnEdits = write.Row == device.OwnJob && edits.Zip(edits.Skip(1)).All(pair => pair.Second.Seen == pair.First.Value);
        // A limit: in a new copy, a device takes its own value from before a crash for the server's, and its next edit is a conflict.
        bool isOwnConflict = device.IsHistoryForgotten && reason?.EndsWith("was changed meanwhile.", StringComparison.Ordinal) == true;
        if (followsOwnEdits && reason is not null && !isOwnConflict) yield return $"is rejected, although nobody else wrote to its row: {reason}";
    }

    // An update ends with the written value, also after a merge. An edit of a refused addition inserts the whole row, and is its newest value.
    private static int? WriteOf(Audit audit) =>
        audit.After?.Split(' ').Select(Script.NumberOf) is not { } numbers ? null : audit.Before is null ? numbers.Max() : numbers.Last();

    // A rejected write lists the whole row, in which it is the device's newest value.
    private static int WriteOf(JsonElement item, Device device)
    {
        var values = item.EnumerateObject().SelectMany(property => property.Value.ToString().Split(' '));
        return values.Intersect(device.Writes.Select(write => write.Value)).Select(Script.NumberOf).DefaultIfEmpty().Max();
    }
}
