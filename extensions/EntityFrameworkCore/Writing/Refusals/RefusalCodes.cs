namespace Hhs.EntityFrameworkCore;

/// <summary>The codes of the package's refusals. Apps translate them, so they must not change. Source: docs/rows/refusals.md#refused-writes.</summary>
internal static class RefusalCodes
{
    public const string Conflict = "conflict";
    public const string Constraint = "constraint";
    public const string Duplicate = "duplicate";
    public const string Failed = "failed";
    public const string ForeignKey = "foreign-key";
    public const string Gone = "gone";
    public const string Invalid = "invalid";
    public const string NotAllowed = "not-allowed";
    public const string OutOfScope = "out-of-scope";
    public const string ReferenceGone = "reference-gone";
    public const string ReferenceNotSaved = "reference-not-saved";
    public const string Required = "required";
    public const string Rule = "rule";
    public const string TooLong = "too-long";
    public const string UnknownColumn = "unknown-column";
    public const string UnknownTable = "unknown-table";
}
