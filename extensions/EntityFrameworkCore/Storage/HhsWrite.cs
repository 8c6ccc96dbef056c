namespace Hhs.EntityFrameworkCore;

/// <summary>The receipt of a device's change of one row. It keeps a resent write from being applied twice. You may query it, but do not change it.</summary>
public class HhsWrite
{
    /// <summary>A hash of the map's name, the write's id and the item's key.</summary>
    public virtual Guid Id { get; set; }

    /// <summary>A hash of the family's name.</summary>
    public virtual Guid FamilyId { get; set; }

    /// <summary>The family's name, such as <c>carers</c>.</summary>
    public virtual string Family { get; set; } = "";

    /// <summary>The scope to which the device wrote.</summary>
    public virtual string Scope { get; set; } = "";

    /// <summary>The item's key, such as <c>Visit:17</c>.</summary>
    public virtual string ItemKey { get; set; } = "";

    /// <summary>The user who wrote, or null if she is unknown.</summary>
    public virtual string? UserId { get; set; }

    /// <summary>When the server stored the receipt, in UTC.</summary>
    public virtual DateTime Time { get; set; }

    /// <summary>Whether the tables have the write.</summary>
    public virtual WriteOutcome Outcome { get; set; }

    /// <summary>Hashes of an applied write's user and values, which reveal a device that reuses a write's id.</summary>
    /// <remarks>
    /// A column's latest merge also has the two values with which its conflict began, encrypted with the written and the merged value.
    /// The row at fault in a refused write has the refusal's code, table and column instead, with slashes between them.
    /// </remarks>
    public virtual string? Hashes { get; set; }

    /// <summary>A hash of the map's name and the item's key, if the receipt may be needed again, as after a rounding, a merge or a transaction.</summary>
    public virtual Guid? AdjustedItem { get; set; }

    /// <summary>The reason that the user got for a refused write; otherwise null.</summary>
    public virtual string? Reason { get; set; }

    /// <summary>The values of a refused or lost write, as JSON. They can be personal data. An applied write has only those of dropped columns.</summary>
    public virtual string? Values { get; set; }
}

/// <summary>The outcome of a device's write.</summary>
public enum WriteOutcome
{
    /// <summary>The write was saved in the tables.</summary>
    Applied = 0,

    /// <summary>The write was refused with a reason, and changed no row.</summary>
    Refused = 1,

    /// <summary>The write was saved, but the tables have since been restored from an older copy.</summary>
    Lost = 2,

    /// <summary>
    /// Writes to the row may be lost: it differed from the restored tables, and its history was forgotten after the backup.
    /// With an empty key, this marks such a scope.
    /// </summary>
    Unknown = 3,
}
