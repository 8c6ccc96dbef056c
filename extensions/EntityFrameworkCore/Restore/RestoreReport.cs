using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Hhs.EntityFrameworkCore;

/// <summary>The work of devices that the tables have lost, because they were restored from an older copy.</summary>
/// <remarks>Findings stay for <c>KeepReceipts</c>, also after the pause has ended. So compare their <c>FoundAt</c> with <see cref="PausedAt"/>.</remarks>
public sealed record RestoreReport
{
    /// <summary>True while devices keep their rows, and their writes wait for <see cref="RowSync.ResumeAsync"/>.</summary>
    public bool IsPaused => PausedAt is not null;

    /// <summary>When the restore was noticed. Null if the sync runs.</summary>
    public DateTimeOffset? PausedAt { get; init; }

    /// <summary>How the restore was noticed. Null if the sync runs.</summary>
    public string? Cause { get; init; }

    /// <summary>False if some maps are not checked yet, because that takes over a minute, or the Hhs store recovers from its own restore.</summary>
    public bool IsComplete { get; init; }

    /// <summary>The saved writes that the tables lack. Those of one scope are in the order in which they were saved.</summary>
    public IReadOnlyList<LostWrite> LostWrites { get; init; } = [];

    /// <summary>The scopes whose history was forgotten after the backup. <see cref="LostWrites"/> lacks their writes from before that.</summary>
    public IReadOnlyList<string> ForgottenScopes { get; init; } = [];

    /// <summary>The rows of <see cref="ForgottenScopes"/> that differed between the devices and the restored tables, whoever had changed them.</summary>
    public IReadOnlyList<DifferingRow> DifferingRows { get; init; } = [];

    /// <summary>The number of older lost writes and differing rows that did not fit into the report. Read them in <see cref="HhsWrite"/>.</summary>
    public int OmittedCount { get; init; }
}

/// <summary>A device's saved write of one row, which the restored tables lack.</summary>
/// <param name="Scope">The scope to which the device wrote.</param>
/// <param name="Key">The item's key, such as <c>Visit:17</c>. If the row is newer than the backup, another row can have that id now.</param>
/// <param name="UserId">The user who wrote, or null if the server no longer knows her.</param>
/// <param name="Kind">Whether the user added, edited or deleted the row.</param>
/// <param name="Values">The properties that the user wrote.</param>
public sealed record LostWrite(string Scope, string Key, string? UserId, LostWriteKind Kind, IReadOnlyDictionary<string, JsonElement> Values)
{
    /// <summary>The family of the scope, such as <c>carers</c>.</summary>
    public string Family { get; init; } = "";

    /// <summary>The whole item after the write, or before a deletion. Null if the map did not have it.</summary>
    public JsonObject? Item { get; init; }

    /// <summary>An id that all rows of one transaction share within their scope, or null for any other write. A report has all those rows.</summary>
    public string? TransactionId { get; init; }

    /// <summary>The time of the write by the device's clock, or null if that is in the future.</summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>When the server found that the write is lost.</summary>
    public DateTimeOffset FoundAt { get; init; }
}

/// <summary>The kind of a <see cref="LostWrite"/>.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<LostWriteKind>))]
public enum LostWriteKind
{
    /// <summary>The user added the row.</summary>
    Add = 0,

    /// <summary>The user changed some of the row's properties.</summary>
    Edit = 1,

    /// <summary>The user deleted the row.</summary>
    Delete = 2,
}

/// <summary>A row that differed between a scope's devices and the restored tables.</summary>
/// <param name="Scope">The scope.</param>
/// <param name="Key">The item's key, such as <c>Visit:17</c>.</param>
/// <param name="OnDevices">The item that the devices had, or null if they had none.</param>
/// <param name="InTables">The item from the restored tables, or null if the scope had no such row there.</param>
public sealed record DifferingRow(string Scope, string Key, JsonObject? OnDevices, JsonObject? InTables)
{
    /// <summary>The family of the scope, such as <c>carers</c>.</summary>
    public string Family { get; init; } = "";

    /// <summary>When the server found the difference.</summary>
    public DateTimeOffset FoundAt { get; init; }
}
