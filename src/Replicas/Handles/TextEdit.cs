using Hhs.Model.Dag;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Node;

/// <summary>The answer to an editor that has sent what was typed.</summary>
/// <param name="Written">The version whose text is what the editor showed, with what was typed.</param>
/// <param name="Version">All that is known here.</param>
/// <param name="Splices">They lead from the text at <paramref name="Written"/> to that at <paramref name="Version"/>; apply the last one first.</param>
public sealed record TextEdit(Position Written, Position Version, IReadOnlyList<TextSplice> Splices);
