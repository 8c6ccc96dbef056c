namespace Hhs.Model.Types.Text;

/// <summary>The text data type, <c>hhs-actors/text_v1</c>.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class TextType() : NativeType(TextType.Id, ["insert", "delete"])
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/text_v1";

    /// <inheritdoc/>
    public override TypeDescription Description { get; } = new("text", "a text")
    {
        Create = made => made.Governed(TextPayloads.Create(made.Seed)),
        Value = (text, at) => ((ReplicatedText)text).View(at).Text,
        Operations =
        [
            TypeOperation.At<ReplicatedText>("insert INDEX=TEXT", (given, text, at) =>
                [TextPayloads.Insert(text.View(at), TypeOperation.ToIndex(given[0], text.View(at).Count), ((Literal.String)given[1]).Value)]),
            TypeOperation.At<ReplicatedText>("delete FROM..BEFORE", (given, text, at) =>
                TextPayloads.Delete(text.View(at), TypeOperation.ToIndex(given[0], -1), TypeOperation.ToIndex(given[1], -1))),
        ],
        Conditions = ["length MIN..MAX", "elementAt INDEX=VALUE"],
        Collection = StateNames.Runs,
        Patch = (text, patch) => TextPatch.Of((ReplicatedText)text, patch),
    };

    /// <inheritdoc/>
    public override ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new ReplicatedText(scope, create);
}
