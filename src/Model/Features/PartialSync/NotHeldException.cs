namespace Hhs.Model.Parts;

/// <summary>A question about what a part of an object does not have. Nobody is told that it is not there.</summary>
/// <param name="what">What was asked for, and what the part has.</param>
public sealed class NotHeldException(string what) : InvalidOperationException(what);
