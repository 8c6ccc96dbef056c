namespace Hhs.EntityFrameworkCore;

/// <summary>The state of one scope, which all instances of the app share. The row with an empty <see cref="Scope"/> is that of the whole family.</summary>
/// <remarks>You may query this table, but change nothing except <see cref="PausedAt"/>. All times are UTC.</remarks>
public class HhsScope
{
    /// <summary>A hash of the family and the scope.</summary>
    public virtual Guid Id { get; set; }

    /// <summary>A hash of the family's name.</summary>
    public virtual Guid FamilyId { get; set; }

    /// <summary>The family's name, such as <c>carers</c>.</summary>
    public virtual string Family { get; set; } = "";

    /// <summary>The scope's id, as text.</summary>
    public virtual string Scope { get; set; } = "";

    /// <summary>Grows with each write of a device and each publication. If the map has a higher version, the tables were restored.</summary>
    public virtual long Version { get; set; }

    /// <summary>The holder of the lease for comparing the scope.</summary>
    public virtual Guid? LeaseOwner { get; set; }

    /// <summary>When the lease expires, unless it is renewed.</summary>
    public virtual DateTime? LeaseUntil { get; set; }

    /// <summary>Until when the scope counts as having a connected device.</summary>
    public virtual DateTime? OpenUntil { get; set; }

    /// <summary>The instance that has set <see cref="OpenUntil"/>, or null if several have.</summary>
    public virtual Guid? OpenOn { get; set; }

    /// <summary>The cursor up to which the map's feed has been compared with the receipts.</summary>
    public virtual string? FeedCursor { get; set; }

    /// <summary>The highest id of each table that the map has had up to that cursor, as JSON. After a restore, higher ids may be used again.</summary>
    public virtual string? HighestIds { get; set; }

    /// <summary>When the map's history is next forgotten, if the scope has changed by then.</summary>
    public virtual DateTime? ForgetAt { get; set; }

    /// <summary>The <see cref="Version"/> at which the map's history was last forgotten.</summary>
    public virtual long ForgottenVersion { get; set; }

    /// <summary>In the family's row, the time of the newest receipt that has been pruned.</summary>
    public virtual DateTime? PrunedUntil { get; set; }

    /// <summary>In the family's row, when the sync was paused because of restored tables. Setting it to null resumes the sync.</summary>
    public virtual DateTime? PausedAt { get; set; }

    /// <summary>In the family's row, the finding that paused the sync.</summary>
    public virtual string? PauseReason { get; set; }
}
