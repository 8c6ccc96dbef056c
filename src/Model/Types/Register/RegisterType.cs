using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.Register;

/// <summary>The register data type, <c>hhs-actors/register_v1</c>.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class RegisterType() : NativeType(RegisterType.Id, ["set", "clear"], ("initial", false, PayloadValue.WithinLimit)), IFoldedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/register_v1";

    /// <inheritdoc/>
    public override TypeDescription Description { get; } = new("register", "a register")
    {
        Create = made => made.Governed(RegisterPayloads.Create(made.Seed, made.Initial)),
        Begins = "VALUE",
        Value = (register, at) => ((ReplicatedRegister)register).View(at).Value,
        Operations = [new("set VALUE", given => RegisterPayloads.Set(given[0])), new("clear", _ => RegisterPayloads.Clear)],
        Conditions = ["is VALUE", "present", "absent"],
        Collection = StateNames.Value,
        Patch = (register, patch) => RegisterPatch.Of((ReplicatedRegister)register, patch),
    };

    /// <inheritdoc/>
    public override ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new ReplicatedRegister(scope, create);

    /// <inheritdoc/>
    public MemberState? Start(Literal.Map create, ContentHash id, int entry) =>
        new RegisterState(create.TryGet("initial", out var initial) ? CandidateList.Initial(entry, id, initial) : CandidateList.Empty);
}
