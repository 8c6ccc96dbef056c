using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Hhs.Repository.Tests;

/// <summary>An actor's <c>Context</c>, <c>Self</c>, <c>Sender</c>, timers and state are used on its own thread alone.</summary>
/// <remarks>
/// A lambda, a method that is passed on and an async method count as running elsewhere, unless they go to a callee of <see cref="OnOwnThread"/>.
/// State is a field that can be assigned and is not volatile, or a collection. Objects in other readonly fields are not looked into.
/// </remarks>
public sealed class ActorThreadTests
{
    [Fact]
    [Refuses("src/Actors/BadActor.cs", "class BadActor : HandlerActor { void Open() => Task.Run(() => Self.Tell(1)); }")]
    public void No_actor_uses_its_context_or_state_in_code_that_can_run_on_another_thread()
    {
        var sources = Repository.ProductSources.Concat(Repository.Sources("samples")).Select(path => (Path: path, Text: Repository.Read(path)));
        string[] found = [.. Faults(sources.Where(source => source.Text.Contains("Actor", StringComparison.Ordinal)))];
        Assert.True(found.Length == 0, $"copy it into a local or send a message; list a callee that stays on the thread:\n{string.Join('\n', found)}");
    }

    [Theory]
    [InlineData("void Open() => Store.Open(said => Context.GetLogger().Warning(said));", "Context")]
    [InlineData("void Open() => Store.Open(Warn); void Warn(string said) => Log(said); void Log(string said) => Self.Tell(said);", "Self")]
    [InlineData("void Open() => Receive<int>(_ => Work().ContinueWith(done => Sender.Tell(done)));", "Sender")]
    [InlineData("void Open() { Changed += Later; void Later() => Timers.Cancel(1); }", "Timers")]
    [InlineData("int _count; async Task CountAsync() { await Work(); _count++; }", "_count")]
    [InlineData("readonly List<int> _all = []; void Open() => Task.Run(() => this._all.Add(1));", "_all")]
    [InlineData("void Open() => Receive<int>(_ => Sender.Tell(Self));", null)]
    [InlineData("void Open() { var self = Self; Task.Run(() => self.Tell(setup.Self)); }", null)]
    [OwnSamples]
    public void The_thread_check_detects_each_way_that_actor_state_can_reach_another_thread(string members, string? used)
    {
        var found = Faults([("src/Some/SomeActor.cs", $"class SomeActor : HandlerActor {{ {members} }}")]);
        if (used is null) Assert.Empty(found);
        else Assert.EndsWith($" uses {used}", Assert.Single(found), StringComparison.Ordinal);
    }

    private static IEnumerable<string> Faults(IEnumerable<(string Path, string Text)> sources)
    {
        var classes = sources.SelectMany(source => CSharpSyntaxTree.ParseText(source.Text, path: source.Path).GetRoot()
            .DescendantNodes(node => node is not MemberDeclarationSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax).OfType<ClassDeclarationSyntax>());
        var byName = classes.ToLookup(part => part.Parent is TypeDeclarationSyntax ? $"{part.SyntaxTree.FilePath} {part.Identifier}" : part.Identifier.Text);
        return byName.Select(parts => (Own: parts, All: parts.Concat(BasesOf(parts)).ToList()))
            .Where(type => type.All.Any(part => BaseOf(part)?.EndsWith("Actor", StringComparison.Ordinal) == true))
            .Some()
            .SelectMany(type => new Actor(type.All).Faults(type.Own));

        IEnumerable<ClassDeclarationSyntax> BasesOf(IEnumerable<ClassDeclarationSyntax> parts) => parts
            .Where(part => BaseOf(part) is { } above && above != part.Identifier.Text)
            .Select(part => byName[BaseOf(part)!].Concat(byName[$"{part.SyntaxTree.FilePath} {BaseOf(part)}"]))
            .SelectMany(above => above.Concat(BasesOf(above)));
    }

    private static string? BaseOf(ClassDeclarationSyntax part) => NameOf(part.BaseList?.Types[0].Type);

    private static string? NameOf(ExpressionSyntax? named) => named switch
    {
        SimpleNameSyntax simple => simple.Identifier.Text,
        QualifiedNameSyntax qualified => NameOf(qualified.Right),
        MemberAccessExpressionSyntax member => NameOf(member.Name),
        MemberBindingExpressionSyntax member => NameOf(member.Name),
        _ => null,
    };

    /// <summary>The members of an actor and of its base classes, by their names.</summary>
    private sealed class Actor
    {
        private readonly HashSet<string> _own = ["Become", "Context", "Self", "Sender", "Stash", "Timers"];
        private readonly ILookup<string, SyntaxNode> _methods, _properties;

        public Actor(IReadOnlyList<ClassDeclarationSyntax> parts)
        {
            var nodes = parts.SelectMany(NodesOf).ToList();
            _own.UnionWith(nodes.OfType<FieldDeclarationSyntax>().Where(IsState).SelectMany(field => field.Declaration.Variables).Select(one => one.Identifier.Text));
            _methods = nodes.OfType<MethodDeclarationSyntax>().Select(method => (method.Identifier.Text, Code: (SyntaxNode)method))
                .Concat(nodes.OfType<LocalFunctionStatementSyntax>().Select(local => (local.Identifier.Text, Code: (SyntaxNode)local)))
                .ToLookup(one => one.Text, one => one.Code);
            _properties = nodes.OfType<PropertyDeclarationSyntax>().ToLookup(property => property.Identifier.Text, property => (SyntaxNode)property);
        }

        public IEnumerable<string> Faults(IEnumerable<ClassDeclarationSyntax> parts) =>
            from code in parts.SelectMany(NodesOf)
            where CanRunElsewhere(code)
            let used = Used(code, [])
            where used is not null
            select $"{code.SyntaxTree.FilePath}:{code.GetLocation().GetLineSpan().StartLinePosition.Line + 1} uses {used}";

        private bool CanRunElsewhere(SyntaxNode code) => code switch
        {
            AnonymousFunctionExpressionSyntax => !StaysHere(code),
            IdentifierNameSyntax name => IsOfThis(name) && _methods.Contains(name.Identifier.Text) && IsPassedOn(name) && !StaysHere(name),
            MethodDeclarationSyntax method => method.Modifiers.Any(SyntaxKind.AsyncKeyword),
            LocalFunctionStatementSyntax local => local.Modifiers.Any(SyntaxKind.AsyncKeyword),
            _ => false,
        };

        private string? Used(SyntaxNode code, HashSet<string> seen)
        {
            foreach (string name in code.DescendantNodesAndSelf().OfType<SimpleNameSyntax>().Where(IsOfThis).Select(name => name.Identifier.Text))
            {
                if (_own.Contains(name)) return name;
                if (!seen.Add(name)) continue;
                if (_methods[name].Concat(_properties[name]).Select(member => Used(member, seen)).FirstOrDefault(used => used is not null) is { } inner) return inner;
            }
            return null;
        }

        private static IEnumerable<SyntaxNode> NodesOf(ClassDeclarationSyntax part) => part.DescendantNodes(node => node == part || node is not BaseTypeDeclarationSyntax);

        private static bool IsState(FieldDeclarationSyntax field) =>
            !field.Modifiers.Any(modifier => modifier.Kind() is SyntaxKind.ConstKeyword or SyntaxKind.StaticKeyword or SyntaxKind.VolatileKeyword)
            && (!field.Modifiers.Any(SyntaxKind.ReadOnlyKeyword) || Collections.Contains(NameOf(field.Declaration.Type)));

        private static bool IsOfThis(SimpleNameSyntax name) => name.Parent switch
        {
            MemberAccessExpressionSyntax member when member.Name == name => member.Expression is ThisExpressionSyntax,
            AssignmentExpressionSyntax { Parent: InitializerExpressionSyntax } initial => initial.Left != name,
            MemberBindingExpressionSyntax or NameColonSyntax or QualifiedNameSyntax or TypeArgumentListSyntax or ObjectCreationExpressionSyntax => false,
            _ => true,
        };

        private static bool IsPassedOn(IdentifierNameSyntax name) =>
            name.Parent is ArgumentSyntax or AssignmentExpressionSyntax or ConditionalExpressionSyntax or EqualsValueClauseSyntax;

        private static bool StaysHere(SyntaxNode code) => code.Parent switch
        {
            ConditionalExpressionSyntax choice => StaysHere(choice),
            ArgumentSyntax { Parent.Parent: InvocationExpressionSyntax call } => IsOnOwnThread(call.Expression),
            ArgumentSyntax { Parent.Parent: ObjectCreationExpressionSyntax made } given =>
                IsOnOwnThread(made.Type) || OnOwnThread.Contains($"{made.Type}.{given.NameColon?.Name}"),
            AssignmentExpressionSyntax { Parent.Parent: ObjectCreationExpressionSyntax made } set => OnOwnThread.Contains($"{made.Type}.{set.Left}"),
            _ => false,
        };

        private static bool IsOnOwnThread(ExpressionSyntax callee) => OnOwnThread.Contains(NameOf(callee)) || OnOwnThread.Contains($"{callee}");
    }

    // Callees that call what they are given before they return, or later while the actor handles a message.
    private static readonly HashSet<string?> OnOwnThread =
    [
        "Become", "Enter", "Receive", "ReceiveAny", "ReceiveAsync", "ReceiveNews", "ReceiveWithRetry", "ObjectStrategy", "OneForOneStrategy", "nameof",
        "EntryIntake.target", "RulesOf", "_budget.Next", "_intake.Add", "_part.Open", "ObjectMachine", "PartMachine", "ProgressWaiters",
        "RelayAdmission", "RelayBook.HasOtherObjects", "RemovedDevices", "UnusedGroupFiles",
        .. typeof(Enumerable).GetMethods().Select(method => method.Name), "ConvertAll", "Exists", "FindAll", "RemoveAll", "RemoveWhere",
    ];

    private static readonly HashSet<string?> Collections = ["Dictionary", "HashSet", "LinkedList", "List", "OrderedDictionary", "Queue", "SortedDictionary", "SortedSet"];
}
