using System.Text.Json.Serialization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;

namespace FieldService;

/// <summary>The collections that sync with browsers. web/src/model.ts has the same types.</summary>
internal sealed class SyncedData(
    IReplicatedMaps<Job> board, IReplicatedMaps<SheetEntry> sheets, IReplicatedMaps<Customer> customers,
    IReplicatedMaps<Part> parts, IReplicatedMaps<Person> staff)
{
    /// <summary>All jobs in one map, which the office can search offline.</summary>
    public IReplicatedMap<Job> Board => board["all"];

    /// <summary>One map for each job that has been assigned, by the job's key. So each job has its own readers, and can be deleted.</summary>
    public IReplicatedMaps<SheetEntry> Sheets => sheets;

    public IReplicatedMap<Customer> Customers => customers["all"];

    public IReplicatedMap<Part> Parts => parts["all"];

    /// <summary>The users by their ids, so that pages can show names offline.</summary>
    public IReplicatedMap<Person> Staff => staff["all"];

    public static string JobKeyOf(string sheetName) => sheetName["sheets/".Length..];
}

internal sealed record Job(string Title, string CustomerId, Customer Customer, DateOnly Due, string? TechnicianId = null, bool IsClosed = false);

internal sealed record Customer(string Name, string Address, bool IsErased = false);

internal sealed record Part(string Name, int Cents, int Delivered, int Used = 0);

internal sealed record Person(string Name, string Role);

/// <summary>An entry of a job's sheet. All kinds share one map, so work done offline reaches the server before the job's completion.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Assignment), Assignment.Key)]
[JsonDerivedType(typeof(Note), "note")]
[JsonDerivedType(typeof(Photo), "photo")]
[JsonDerivedType(typeof(PartUse), "part")]
[JsonDerivedType(typeof(Completion), Completion.Key)]
internal abstract record SheetEntry;

/// <summary>The server's copy of the job, for the technician, who cannot read the board.</summary>
internal sealed record Assignment(Job Job) : SheetEntry
{
    public const string Key = "assignment";
}

internal abstract record Work : SheetEntry
{
    public required string AuthorId { get; init; }

    public required DateTimeOffset Time { get; init; }
}

internal sealed record Note(string Text) : Work;

internal sealed record Photo(Attachment File) : Work;

internal sealed record PartUse(string PartId, int Count) : Work;

internal sealed record Completion : Work
{
    public const string Key = "completion";
}

internal static class Roles
{
    public const string Technician = "technician", Dispatcher = "dispatcher", Admin = "admin";
}
