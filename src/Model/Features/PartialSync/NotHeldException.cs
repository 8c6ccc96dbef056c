namespace Hhs.Model.Parts;

/// <summary>Thrown when a read needs data outside a partial copy. The data may exist in the full object, so it is not reported as absent.</summary>
/// <param name="what">The message, which names the requested data and the extent of the partial copy.</param>
public sealed class NotHeldException(string what) : InvalidOperationException(what);
