using Hhs.Model.Types.Text;

namespace Hhs.Actors.Node;

/// <summary>The result of <c>TextHandle.EditAsync</c>: the changes that bring an editor up to date.</summary>
/// <param name="Written">The version whose text equals the editor's text, including the typed splices.</param>
/// <param name="Version">The latest local version.</param>
/// <param name="Splices">
/// The splices that turn the text at <paramref name="Written"/> into the text at <paramref name="Version"/>. Apply them from last to first.
/// </param>
public sealed record TextEdit(Position Written, Position Version, IReadOnlyList<TextSplice> Splices);
