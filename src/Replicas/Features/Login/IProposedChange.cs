namespace Hhs.Replicas;

/// <summary>One question for the app. It must be immutable. Two changes are equal if one verdict holds for both.</summary>
internal interface IProposedChange
{
    /// <summary>The key of the changed item, or an empty text if the change is the whole entry.</summary>
    string Key { get; }
}
