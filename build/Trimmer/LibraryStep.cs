using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Linker;
using Mono.Linker.Steps;

namespace Hhs.Trimmer;

/// <summary>A step of ILLink that changes only closed types, which no code of an app can name.</summary>
/// <remarks>
/// In a Blazor app, those are the internal types of our libraries. A page has no C# of its own, and says so by the custom data <c>HhsIsPage</c>.
/// There all types are closed.
/// </remarks>
internal abstract class LibraryStep : IStep
{
    private TypeDefinition[] _types = [];
    private bool _isPage;

    protected IEnumerable<TypeDefinition> ClosedTypes => _types.Where(type => _isPage || IsInternal(type));

    protected IEnumerable<MethodDefinition> Methods => _types.SelectMany(type => type.Methods);

    protected IEnumerable<MethodBody> Bodies => Methods.Where(method => method.HasBody).Select(method => method.Body);

    protected IEnumerable<Instruction> Instructions => Bodies.SelectMany(body => body.Instructions);

    public void Process(LinkContext context)
    {
        if (context.TryResolve("Hhs.Model") is not { } model) return;
        AssemblyDefinition[] libraries = [model, .. FriendsOf(model).Select(context.TryResolve).OfType<AssemblyDefinition>()];
        _isPage = context.TryGetCustomData("HhsIsPage", out _);
        if (_isPage) libraries = context.GetAssemblies();
        var byAction = libraries.ToLookup(context.Annotations.GetAction);
        // An assembly that ILLink does not trim would keep its references to the members of the others.
        if (byAction.Any(group => group.Key is not (AssemblyAction.Link or AssemblyAction.Delete))) return;
        _types = [.. byAction[AssemblyAction.Link].SelectMany(library => library.MainModule.GetTypes())];
        Run(context);
    }

    protected abstract void Run(LinkContext context);

    protected static bool IsInternal(TypeDefinition type) =>
        type.IsNested ? type.IsNestedPrivate || type.IsNestedAssembly || IsInternal(type.DeclaringType) : type.IsNotPublic;

    /// <summary>Whether the native runtime may look up the type's members by name, or replace their code.</summary>
    protected static bool IsOfRuntime(TypeDefinition type) =>
        type.Module.Assembly.Name.Name is "System.Private.CoreLib" or "System.Runtime.InteropServices.JavaScript";

    protected static bool IsGenerated(MethodDefinition method) => method.CustomAttributes.Any(attribute => attribute.AttributeType.Name == Generated);

    // Each of our libraries uses the model's internal types.
    private static IEnumerable<string> FriendsOf(AssemblyDefinition model) => model.CustomAttributes
        .Where(attribute => attribute.AttributeType.Name == "InternalsVisibleToAttribute")
        .Select(attribute => (string)attribute.ConstructorArguments[0].Value);

    protected const string Generated = "CompilerGeneratedAttribute";
}
