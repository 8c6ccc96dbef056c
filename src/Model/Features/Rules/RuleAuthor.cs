namespace Hhs.Model;

/// <summary>The writer of a transaction or an amendment, as the rules see her.</summary>
/// <param name="Person">The person's key id, which is the same on all her devices. Rules read it as <c>author</c>.</param>
/// <param name="Right"><c>write</c>, <c>manage</c> or <c>own</c>.</param>
/// <param name="Links">The sorted ids of the invitations by which she validly joined.</param>
internal sealed record RuleAuthor(string Person, string Right, IReadOnlyList<string> Links);
