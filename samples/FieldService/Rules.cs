using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Hosting;

namespace FieldService;

/// <summary>Decides who reads and writes each collection, and which writes count. A check returns null, or a reason for the user.</summary>
internal static class Rules
{
    public static async Task<Access> AccessOfAsync(ClaimsPrincipal user, string name, SyncedData data)
    {
        bool isOffice = user.IsInRole(Roles.Dispatcher) || user.IsInRole(Roles.Admin);
        return name.Split('/') switch
        {
            ["parts" or "staff", "all"] => Access.Read,
            ["customers", "all"] when isOffice => Access.Read,
            ["board", "all"] when isOffice => Access.Write,
            ["sheets", var key] when await data.Board.GetAsync(key) is { } job && (isOffice || job.TechnicianId == user.Id()) => Access.Write,
            _ => Access.None,
        };
    }

    /// <summary>Returns the keys of the sheets that a user's devices keep for work offline.</summary>
    public static async Task<IEnumerable<string>> OpenSheetsOfAsync(ClaimsPrincipal user, SyncedData data)
    {
        string id = user.Id();
        var jobs = await data.Board.Where(job => job.TechnicianId == id && !job.IsClosed).ToListAsync();
        return jobs.Select(job => job.Key);
    }

    public static async Task<string?> CheckJobAsync(Change<Job> change, SyncedData data)
    {
        if (change.After is not { } job) return "Jobs cannot be removed.";
        if (change.Before is { IsClosed: true }) return Closed;
        if (job.IsClosed) return "Close a job on its sheet.";
        if (change.Key.Length > 16 || !change.Key.All(char.IsAsciiLetterOrDigit)) return "A job's key has up to 16 letters and digits.";
        if (job.Title.Length is 0 or > 200) return "A title has 1 to 200 characters.";
        // An erasure finds a customer's sheets by the present jobs.
        if (change.Before is { } old && old.CustomerId != job.CustomerId) return "A job's customer cannot change.";
        if (job.Customer.IsErased || job.Customer != await data.Customers.GetAsync(job.CustomerId)) return "There is no such customer.";
        if (job.TechnicianId is { } id && await data.Staff.GetAsync(id) is not { Role: Roles.Technician }) return "There is no such technician.";
        return null;
    }

    public static async Task<string?> CheckEntryAsync(Change<SheetEntry> change, SyncedData data)
    {
        var sheet = data.Sheets[SyncedData.JobKeyOf(change.Name)];
        if (change.Key == Assignment.Key || change.After is Assignment) return "Change a job on the board.";
        if (await sheet.GetAsync(Completion.Key) is not null) return Closed;
        if (change.Before is Work old && old.AuthorId != change.UserId) return "Only the author can change this.";
        if (change.After is Work work && work.AuthorId != change.UserId) return "Write in your own name.";
        if (change.After is Completion != (change.Key == Completion.Key)) return "A sheet has one completion.";
        return change.After switch
        {
            Note { Text.Length: 0 or > 2000 } => "A note has 1 to 2,000 characters.",
            Photo { File.Size: > 10 << 20 } => "A photo can have 10 MB.",
            PartUse { Count: < 1 or > 20 } => "Take 1 to 20 pieces at a time.",
            PartUse use when await data.Parts.GetAsync(use.PartId) is null => "There is no such part.",
            _ => null,
        };
    }

    public static string Id(this ClaimsPrincipal user) => user.FindFirstValue(ClaimTypes.NameIdentifier)!;

    private const string Closed = "This job is closed.";
}
