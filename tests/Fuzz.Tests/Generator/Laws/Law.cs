namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The promises that hold for every history.</summary>
internal enum Law
{
    /// <summary>Neither a reader's entry nor an upkeep in mid-download takes an honest member's keys or writes.</summary>
    Access,

    /// <summary>No entry causes an exception or a stack overflow.</summary>
    Crash,

    /// <summary>Verdicts and items are the same in every order of arrival, and after a reload.</summary>
    Order,

    /// <summary>The commands of honest members succeed, and their writes reach each other.</summary>
    Progress,

    /// <summary>Removed users get no right back, and all their secrets together open no later write. A closed invitation gives no key.</summary>
    Removal,

    /// <summary>Contents that come from a snapshot equal those of a replay, also after later entries and keys.</summary>
    Snapshot,

    /// <summary>Work grows in proportion to the bytes, and that of a write does not depend on the entries of removed users.</summary>
    Work,
}
