using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>Previews a refused entry and its descendants in their order, as their device will write them again. It does not change the object.</summary>
/// <remarks>
/// Call <see cref="Preview"/> and then <see cref="Assume"/> for each entry. A descendant's signature is verified, but its format is not.
/// The previews are used only to refuse writes. A wrong one could refuse a good write, so they are null in case of doubt.
/// </remarks>
internal interface IWriteForecast
{
    /// <summary>Previews the next entry after the assumed writes. Returns null if its changes cannot be foreseen.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="mayBeUndo">True if the entry may take back a refused write. Its device then leaves that part out.</param>
    ProposedWrite? Preview(Entry entry, bool mayBeUndo);

    /// <summary>Previews the same entry without the assumed writes. Returns null if its changes cannot be foreseen.</summary>
    ProposedWrite? PreviewAlone();

    /// <summary>Assumes that the entry is saved, apart from the refused items. Null means that the verdict is unknown.</summary>
    void Assume(IReadOnlyList<ItemRefusal>? refusals);
}
